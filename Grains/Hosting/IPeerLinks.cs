using TimeMachine.Core.Engine;
using TimeMachine.Core.Routing;

namespace TimeMachine.Grains.Hosting;

/// <summary>Sends to other nodes. Drops messages that cannot be sent; the node repeats all important ones.</summary>
public interface IPeerLinks
{
    /// <summary>Sends a batch. The caller may reuse the bytes after this call returns.</summary>
    public void SendBatch(NodeId peer, PeerChannel channel, ReadOnlySpan<byte> bytes);

    public void SendMessage(NodeId node, byte[] bytes);

    /// <summary>Sends a try over the link, with the other messages of this turn. The router gets the response, if one
    /// arrives.</summary>
    /// <returns>False if the link is closed; then nothing was sent.</returns>
    public bool TryForward(in RouterSend send);

    /// <summary>Sends the reply to a try that a node has forwarded. The caller may reuse the bytes.</summary>
    public void SendReply(NodeId node, ReadOnlySpan<byte> reply);

    /// <summary>Called at the end of each turn. Messages may be collected until then.</summary>
    public void Flush();
}
