using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Grains.Links;

/// <summary>The sending end of a peer link. The node's thread writes to the socket itself and never blocks. A second
/// thread sends the bytes that did not fit.</summary>
internal sealed class OutboundLink : IDisposable
{
    /// <summary>At this backlog, messages use the silo port instead. Also the socket's send buffer size.</summary>
    public const int CongestedBytes = 256 * 1024;

    /// <summary>A larger backlog closes the link.</summary>
    public const int BacklogBytesMax = 32 * 1024 * 1024;

    /// <summary>After this number of unanswered pings in a row, the link is closed.</summary>
    public const int MissedPingsMax = 12;

    /// <summary>Added frames are sent before the end of the turn once they have this size.</summary>
    private const int FlushBytes = 64 * 1024;

    /// <summary>After this time, a ping is sent with the next frames, so that it needs no extra wake-up.</summary>
    private static readonly TimeSpan PingGapMin = TimeSpan.FromMilliseconds(225);

    /// <summary>After this time, a ping is sent alone.</summary>
    private static readonly TimeSpan PingGapMax = TimeSpan.FromMilliseconds(275);

    /// <summary>The interval at which a send that waits for a full socket checks whether the link was closed.</summary>
    private static readonly TimeSpan FullWaitMax = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time;
    private readonly BacklogStream _socket;
    private readonly Stream _stream;
    private readonly ByteWriter _frames = new();
    private readonly object _gate = new();
    private volatile string? _whyClosed;
    private volatile int _openPings;
    private long _pingedAt;

    private OutboundLink(BacklogStream socket, Stream stream, TimeProvider time)
    {
        _socket = socket;
        _stream = stream;
        _time = time;
        _pingedAt = time.GetTimestamp();
    }

    /// <summary>Why the link is closed; null while it is open.</summary>
    public string? WhyClosed => _whyClosed;

    /// <summary>Whether the link is open, not congested, and has at most one unanswered ping. Thread-safe.</summary>
    public bool HasRoom => _whyClosed is null && _openPings <= 1 && _socket.BacklogBytes < CongestedBytes;

    /// <summary>Connects to the node that has made an offer. Blocks; for errors see <see cref="LinkFaults"/>.</summary>
    public static OutboundLink Open(IPAddress address, LinkOffer offer, PeerLinkOptions options, TimeProvider time)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using var limit = time.CreateTimer(
            _ => socket.Dispose(), null, LinkOffer.HandshakeMax, Timeout.InfiniteTimeSpan);
        try
        {
            socket.NoDelay = true;
            socket.SendBufferSize = CongestedBytes;
            socket.Connect(address, offer.Port);
            var plain = new BacklogStream(socket);
            var stream = options.SecureOutbound(plain);
            stream.Write(offer.Ticket);
            Span<byte> receipt = stackalloc byte[LinkOffer.SecretBytes];
            stream.ReadExactly(receipt);
            socket.Blocking = false;
            return CryptographicOperations.FixedTimeEquals(receipt, offer.Receipt)
                ? new OutboundLink(plain, stream, time)
                : throw new InvalidDataException("Another program listens on the port.");
        }
        catch (Exception) when (socket.SafeHandle.IsClosed)
        {
            throw new IOException($"There was no response within {LinkOffer.HandshakeMax.TotalSeconds} s.");
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Adds a frame for the next <see cref="Flush"/>. Only the node's thread may call it.</summary>
    public void Add(FrameKind kind, ReadOnlySpan<byte> body)
    {
        Frame.Write(_frames, kind, body);
        if (_frames.Length >= FlushBytes)
        {
            Flush();
        }
    }

    /// <summary>Sends the added frames together, or drops them if the link is closed. Node's thread only.</summary>
    /// <remarks>It also sends the pings, so call it after each turn.</remarks>
    public void Flush()
    {
        if (_time.GetElapsedTime(_pingedAt) >= (_frames.Length > 0 ? PingGapMin : PingGapMax))
        {
            AddPing();
        }

        if (_frames.Length > 0)
        {
            Write(_frames.Written);
            _frames.Clear();
        }
    }

    /// <summary>Sends the backlog. Blocks until the link is closed.</summary>
    public void Run()
    {
        try
        {
            while (_whyClosed is null)
            {
                SendBacklog();
            }
        }
        catch (Exception error) when (LinkFaults.IsExpected(error))
        {
            Close(error.Message);
        }
    }

    /// <summary>Stops sending and ends <see cref="Run"/>. Thread-safe.</summary>
    public void Close(string reason)
    {
        lock (_gate)
        {
            _whyClosed ??= reason;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Releases the socket. <see cref="Run"/> must have ended.</summary>
    public void Dispose()
    {
        Close("The link is no longer used.");
        _stream.Dispose();
        _socket.Dispose();
    }

    private void AddPing()
    {
        try
        {
            CheckLastPing();
        }
        catch (Exception error) when (LinkFaults.IsExpected(error))
        {
            Close(error.Message);
        }

        _pingedAt = _time.GetTimestamp();
        Frame.Write(_frames, FrameKind.Ping, []);
    }

    /// <summary>Pings are counted, not timed, so a pause of this process does not close the link.</summary>
    private void CheckLastPing()
    {
        lock (_gate)
        {
            if (_whyClosed is not null)
            {
                return;
            }

            // The peer sends only responses to pings, so the bytes need not be decrypted.
            var isAnswered = _socket.Socket.Receive(stackalloc byte[256], SocketFlags.None, out var error) > 0;
            if (isAnswered)
            {
                _openPings = 0;
            }

            if (!isAnswered && error != SocketError.WouldBlock)
            {
                Close("The other node has closed the link.");
            }
            else if (_openPings++ == MissedPingsMax)
            {
                Close("The other node does not respond to pings.");
            }
        }
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (_whyClosed is not null)
            {
                return;
            }

            try
            {
                _stream.Write(bytes);
            }
            catch (Exception error) when (LinkFaults.IsExpected(error))
            {
                Close(error.GetBaseException().Message);
            }

            if (_socket.BacklogBytes > BacklogBytesMax)
            {
                Close("The other node reads too slowly.");
            }
            else if (_socket.BacklogBytes > 0)
            {
                Monitor.Pulse(_gate);
            }
        }
    }

    private void SendBacklog()
    {
        lock (_gate)
        {
            if (_whyClosed is not null)
            {
                return;
            }

            _socket.Drain();
            if (_socket.BacklogBytes == 0)
            {
                Monitor.Wait(_gate);
                return;
            }
        }

        _socket.Socket.Poll(FullWaitMax, SelectMode.SelectWrite);
    }
}
