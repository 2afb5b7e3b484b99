using System.Net.Sockets;

namespace TimeMachine.Grains.Links;

/// <summary>A stream that queues the bytes that a non-blocking socket does not accept, so that the TLS layer above can
/// always write whole records. Not thread-safe.</summary>
internal sealed class BacklogStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private readonly Queue<byte[]> _backlog = new();
    private int _sentOfFirst;

    /// <summary>The bytes that wait for room in the socket's send buffer.</summary>
    public int BacklogBytes { get; private set; }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        var rest = _backlog.Count == 0 ? buffer[Send(buffer)..] : buffer;
        if (!rest.IsEmpty)
        {
            _backlog.Enqueue(rest.ToArray());
            BacklogBytes += rest.Length;
        }
    }

    /// <summary>Sends as much of the backlog as the socket accepts.</summary>
    public void Drain()
    {
        while (_backlog.TryPeek(out var first) && Send(first.AsSpan(_sentOfFirst)) is > 0 and var sent)
        {
            BacklogBytes -= sent;
            _sentOfFirst += sent;
            if (_sentOfFirst == first.Length)
            {
                _backlog.Dequeue();
                _sentOfFirst = 0;
            }
        }
    }

    private int Send(ReadOnlySpan<byte> bytes)
    {
        var sent = Socket.Send(bytes, SocketFlags.None, out var error);
        return error is SocketError.Success or SocketError.WouldBlock ? sent : throw new SocketException((int)error);
    }
}
