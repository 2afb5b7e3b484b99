using Microsoft.AspNetCore.Connections;

namespace TimeMachine.Api.Connections;

/// <summary>An admitted connection. It is counted until it is disposed, and never replaced during a request.</summary>
internal sealed class InboundConnection : IDisposable
{
    private readonly ConnectionGate _gate;
    private readonly ConnectionContext _link;
    private int _requests;

    public InboundConnection(ConnectionGate gate, ConnectionContext link, ConnectionShare all, ConnectionShare address)
    {
        (_gate, _link, All, Address) = (gate, link, all, address);
        PlaceInAll = new LinkedListNode<InboundConnection>(this);
        PlaceInAddress = new LinkedListNode<InboundConnection>(this);
    }

    public ConnectionShare All { get; }

    public ConnectionShare Address { get; }

    public LinkedListNode<InboundConnection> PlaceInAll { get; }

    public LinkedListNode<InboundConnection> PlaceInAddress { get; }

    /// <summary>When its last request ended; null before the first.</summary>
    public long? ServedAt { get; set; }

    /// <summary>The memory of its long head. Only the gate sets it.</summary>
    public int ExtraBytes { get; set; }

    public void SetExtraBytes(int bytes)
    {
        if (bytes != ExtraBytes)
        {
            _gate.Resize(this, bytes);
        }
    }

    public void BeginRequest()
    {
        if (Interlocked.Increment(ref _requests) == 1)
        {
            _gate.OnBusy(this);
        }
    }

    public void EndRequest()
    {
        if (Interlocked.Decrement(ref _requests) == 0)
        {
            _gate.OnIdle(this);
        }
    }

    /// <summary>Whether the gate has stopped counting it.</summary>
    public bool HasLeft { get; set; }

    /// <summary>Closes it to make room for another connection.</summary>
    public void GiveWay() => _link.Abort(new ConnectionAbortedException("Idle, and others need the connection."));

    public void Dispose() => _gate.Leave(this);
}
