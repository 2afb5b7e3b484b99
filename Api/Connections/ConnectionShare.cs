using System.Net;

namespace TimeMachine.Api.Connections;

/// <summary>Connections with common limits: those of a port, or those of one address.</summary>
internal sealed class ConnectionShare(int max, long bytesMax, IPAddress? address = null)
{
    public IPAddress? Address => address;

    public int Count { get; set; }

    /// <summary>The memory of the connections.</summary>
    public long Bytes { get; set; }

    /// <summary>Connections without a request in progress, longest idle first.</summary>
    public LinkedList<InboundConnection> Idle { get; } = new();

    public bool HasRoom(int count, int bytes) => Count + count <= max && Bytes + bytes <= bytesMax;
}
