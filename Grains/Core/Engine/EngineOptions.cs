using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>Limits and times of a node's engine.</summary>
public sealed record EngineOptions
{
    /// <summary>The highest level that this node reads. A lower one than the newest keeps the way back to an older
    /// version open, and lets a test play that version.</summary>
    public FeatureLevel LevelMax { get; init; } = FeatureLevel.Newest;

    /// <summary>The options of every group.</summary>
    public RaftOptions Raft { get; init; } = new();

    /// <summary>The largest data batch to one peer in bytes, unless a single entry is larger: 4 KiB to 1 MiB.</summary>
    public int BatchBytesMax { get; init; } = 256 * 1024;

    /// <summary>The most data sent to one peer and not yet seen by it, in bytes. More waits in the engine.</summary>
    public long PeerUnseenBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// The most appends that wait for one peer's window; more are dropped and asked for again by Raft.
    /// </summary>
    public int PeerWaitingMax { get; init; } = 1024;

    /// <summary>How long a peer may leave sent data unseen before it counts as lost, in ms.</summary>
    public int PeerSilenceMs { get; init; } = 1_000;

    /// <summary>
    /// The largest payload of an entry in bytes; larger ones are refused. At most the log's own limit.
    /// </summary>
    public int PayloadBytesMax { get; init; } = 1024 * 1024;

    /// <summary>The applied entries that a group keeps in memory for peers that lag, 0 to 1,000,000. Older ones are
    /// read from disk.</summary>
    public int CacheEntries { get; init; } = 256;

    /// <summary>The bytes of entries that all groups together keep in memory for peers that lag: above it a group keeps
    /// no more than its share. Older entries are read from disk.</summary>
    public long CacheBytes { get; init; } = 8L * 1024 * 1024;

    /// <summary>The bytes of one part of a snapshot, 1 KiB to 256 KiB.</summary>
    public int ChunkBytes { get; init; } = 256 * 1024;

    /// <summary>How long a part of a snapshot waits for its answer before it is sent again, in ms.</summary>
    public int ChunkRetryMs { get; init; } = 1_000;

    /// <summary>How often a part is sent to a peer that does not answer before the transfer is given up.</summary>
    public int ChunkTriesMax { get; init; } = 5;

    /// <summary>The maximum number of snapshots that a node sends to another node at once. It limits the memory that
    /// the snapshots use when the other node needs one for each of its groups.</summary>
    public int SnapshotsMax { get; init; } = 16;

    /// <summary>How often the log's kept range is looked at, in ms.</summary>
    public int CompactionMs { get; init; } = 1_000;
}
