using System.Net;

namespace TimeMachine.Api.Connections;

/// <summary>Connections with a common limit: those of a port, or those of one address.</summary>
internal sealed class ConnectionShare(int max, IPAddress? address = null)
{
    public IPAddress? Address => address;

    public int Count { get; set; }

    /// <summary>Connections without a request in progress, longest idle first.</summary>
    public LinkedList<InboundConnection> Idle { get; } = new();

    public bool IsFull => Count >= max;
}
