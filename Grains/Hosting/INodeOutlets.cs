using TimeMachine.Core.Engine;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Hosting;

/// <summary>Receives a node's output. The node's thread calls these methods, so they must not block.</summary>
public interface INodeOutlets
{
    /// <summary>Sends a batch to a peer. The node reuses the batch's buffer after this call returns.</summary>
    public void SendBatch(in PeerBatch batch);

    /// <summary>Sends a message to another node. The message may be lost or duplicated.</summary>
    public void SendMessage(in NodeEnvelope message);

    /// <summary>Starts an attempt. The sender writes it to one socket, once, when the link permits it.</summary>
    public void BeginAttempt(in SendRequest attempt, IAttemptLink link);

    public void Answer(in CallAnswer answer);

    /// <summary>Reports a fatal error, such as a failed sync. The process must end. Called on any thread.</summary>
    public void Fail(Exception error);
}
