using TimeMachine.Core.Encoding;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>The outgoing state for one peer: two channels, the deferred messages, and the send window.</summary>
internal sealed class PeerLink(NodeId peer)
{
    private readonly Queue<DeferredMessages> _deferred = new();
    private readonly Stack<ByteWriter> _spare = new();
    private MonoMs _reopenedAt;

    public NodeId Peer { get; } = peer;

    public ByteWriter Control { get; } = new();

    /// <summary>The size of a response at the start of <see cref="Control"/> that waits for the next batch.</summary>
    public int DeferredBytes { get; set; }

    public ByteWriter Data { get; } = new();

    public Queue<RaftMessage> Waiting { get; } = new();

    public QuietPair Quiet { get; } = new();

    /// <summary>Data bytes sent in our session.</summary>
    public long SentBytes { get; set; }

    /// <summary>The highest value of <see cref="SentBytes"/> that the peer has acknowledged.</summary>
    public long SeenByPeerBytes { get; private set; }

    public ulong PeerSession { get; private set; }

    /// <summary>The highest count of sent bytes that the peer has reported in its current session.</summary>
    public long SeenBytes { get; private set; }

    public long UnseenBytes => SentBytes - SeenByPeerBytes;

    public bool HasOutgoing(long unseenBytesMax) =>
        Control.Length > DeferredBytes || Data.Length > 0 || (Waiting.Count > 0 && UnseenBytes < unseenBytesMax);

    public void OnHeader(in PeerBatchHeader header, ulong ourSession)
    {
        if (header.Session != PeerSession)
        {
            PeerSession = header.Session;
            SeenBytes = 0;
        }

        SeenBytes = Math.Max(SeenBytes, header.SentBytes);
        if (header.SeenSession == ourSession)
        {
            SeenByPeerBytes = Math.Clamp(header.SeenBytes, SeenByPeerBytes, SentBytes);
        }
    }

    /// <summary>Reopens the window if the peer has been silent. The data in flight counts as lost.</summary>
    public void ForgiveSilence(PeerView peers, MonoMs now, int silenceMs)
    {
        if (UnseenBytes == 0 || now - _reopenedAt < silenceMs || peers.SilentMs(Peer, now) < silenceMs)
        {
            return;
        }

        SeenByPeerBytes = SentBytes;
        _reopenedAt = now;
    }

    /// <summary>Returns the buffer for messages that are sent once <paramref name="batch"/> is synced.</summary>
    public ByteWriter DeferredFor(long batch)
    {
        if (_deferred.Count > 0 && _lastDeferred.Batch == batch)
        {
            return _lastDeferred.Writer;
        }

        var writer = _spare.Count > 0 ? _spare.Pop() : new ByteWriter();
        writer.Clear();
        _lastDeferred = new DeferredMessages(batch, writer);
        _deferred.Enqueue(_lastDeferred);
        return writer;
    }

    private DeferredMessages _lastDeferred;

    /// <summary>Moves the messages that waited for this batch or an earlier one to the control channel.</summary>
    public void Release(long batch)
    {
        while (_deferred.Count > 0 && _deferred.Peek().Batch <= batch)
        {
            var deferred = _deferred.Dequeue();
            Control.Raw(deferred.Writer.Written);
            _spare.Push(deferred.Writer);
        }
    }

    private readonly record struct DeferredMessages(long Batch, ByteWriter Writer);
}
