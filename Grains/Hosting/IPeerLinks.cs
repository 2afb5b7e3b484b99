using TimeMachine.Core.Engine;

namespace TimeMachine.Grains.Hosting;

/// <summary>Sends to other nodes. Drops what cannot be sent; the node repeats everything that matters.</summary>
public interface IPeerLinks
{
    /// <summary>Sends a batch. The caller may reuse the bytes after this call returns.</summary>
    public void SendBatch(NodeId peer, Lane lane, ReadOnlySpan<byte> bytes);

    /// <summary>Sends a message to a node.</summary>
    public void SendMessage(NodeId node, byte[] bytes);

    /// <summary>Called at the end of each turn. Messages may be collected until then.</summary>
    public void Flush();
}
