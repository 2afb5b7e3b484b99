using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>An open connection to a recipient, directly or through a proxy. It carries one request at a time.</summary>
internal sealed class Connection : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(5);
    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly TimeProvider _time;
    private readonly Deadline _deadline;
    private readonly bool _isTls13;
    private long _idleSince;
    private long? _checkedAt;
    private TcpState _stateAtBegin;
    private volatile bool _isWritten;

    /// <summary>Takes ownership of the socket and its stream. A TLS handshake must already be complete.</summary>
    public Connection(Socket socket, Stream stream, IPAddress address, TimeProvider time)
    {
        _socket = socket;
        _stream = stream;
        Address = address;
        _time = time;
        _isTls13 = stream is SslStream { SslProtocol: > SslProtocols.Tls12 };
        _deadline = new Deadline(time, Dispose);
        _idleSince = time.GetTimestamp();
    }

    /// <summary>The remote address: the recipient's or the proxy's.</summary>
    public IPAddress Address { get; }

    public Stream Stream => _stream;

    /// <summary>Whether the connection has carried a request before.</summary>
    public bool IsUsed { get; private set; }

    /// <inheritdoc cref="TlsHandshake.MayBeRefused"/>
    public bool MayBeRefused { get; init; }

    /// <summary>Whether the connection uses TLS 1.3 or later, and has carried no response yet.</summary>
    public bool IsHandshakeUnconfirmed => _isTls13 && !IsUsed;

    public TimeSpan IdleTime => _time.GetElapsedTime(_idleSince);

    /// <summary>Whether the current exchange has exceeded its time limit.</summary>
    public bool IsExpired => _deadline.IsExpired;

    /// <summary>Whether the connection is open as far as the kernel knows, and has no unread bytes, which would belong
    /// to no request. Queries the kernel at most once in 5 ms.</summary>
    public bool IsOpen()
    {
        if (_checkedAt is { } last && _time.GetElapsedTime(last) < CheckInterval)
        {
            return true;
        }

        _checkedAt = _time.GetTimestamp();
        return IsOpenNow();
    }

    private bool IsOpenNow()
    {
        try
        {
            // Unread bytes are normal only right after the handshake, when recipients send TLS session tickets.
            return !_socket.Poll(0, SelectMode.SelectRead)
                || (!IsUsed && _stream is not NetworkStream && TcpState.TryRead(_socket, out var state)
                    && state.IsEstablished);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Waits, and returns whether the connection is still open afterwards.</summary>
    public async Task<bool> StaysOpenAsync(TimeSpan wait)
    {
        await Task.Delay(wait, _time).ConfigureAwait(false);
        return IsOpenNow();
    }

    /// <summary>Starts an exchange, and closes the connection if it exceeds <paramref name="limit"/> and the extensions
    /// that <paramref name="link"/> grants.</summary>
    public void Begin(TimeSpan limit, IAttemptLink link)
    {
        _ = TcpState.TryRead(_socket, out _stateAtBegin);
        _isWritten = false;
        _deadline.Start(limit, link);
    }

    /// <summary>Ends an exchange after its complete response was read.</summary>
    /// <returns>False if the connection cannot be reused: it timed out, or the write was incomplete.</returns>
    public bool TryEnd()
    {
        IsUsed = true;
        _checkedAt = null;
        _idleSince = _time.GetTimestamp();
        return _deadline.TryStop() && _isWritten;
    }

    /// <summary>Does not throw if the write fails, because a recipient may respond early and stop reading.</summary>
    public async Task WriteAsync(ReadOnlyMemory<byte> request)
    {
        try
        {
            await _stream.WriteAsync(request).ConfigureAwait(false);
            if (request.Length > SendBuffers.SharedBytesMax && _stream is NetworkStream)
            {
                // A socket refers to the buffer of its last write, also while it is idle. This write sends nothing.
                await _stream.WriteAsync(ReadOnlyMemory<byte>.Empty).ConfigureAwait(false);
            }

            _isWritten = true;
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            _isWritten = false;
        }
    }

    /// <summary>
    /// Whether the recipient has provably closed the connection before it received any byte of the request. Call it
    /// only after the read reached the end of the stream: the packet that closes a connection also acknowledges the
    /// bytes that arrived.
    /// </summary>
    public bool WasClosedUnread() => TcpState.TryRead(_socket, out var state) && state.ProvesNoAckSince(_stateAtBegin);

    public void Dispose()
    {
        _deadline.Dispose();
        _stream.Dispose();
        _socket.Dispose();
    }
}
