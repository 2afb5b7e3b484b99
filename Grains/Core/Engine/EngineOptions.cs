using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>The limits and timeouts of a node's engine.</summary>
public sealed record EngineOptions
{
    /// <summary>The highest feature level that this node reads. A level below the newest allows a rollback to an older
    /// version, and lets a test simulate that version.</summary>
    public FeatureLevel LevelMax { get; init; } = FeatureLevel.Newest;

    public RaftOptions Raft { get; init; } = new();

    /// <summary>The largest data batch to one peer in bytes, unless a single entry is larger: 4 KiB to 1 MiB.</summary>
    public int BatchBytesMax { get; init; } = 256 * 1024;

    /// <summary>The most data in flight to one peer, in bytes. Further appends wait in the engine.</summary>
    public long PeerUnseenBytesMax { get; init; } = 1024 * 1024;

    /// <summary>The most appends that wait for one peer's window. More are dropped; Raft resends them.</summary>
    public int PeerWaitingMax { get; init; } = 1024;

    /// <summary>How long a peer may send nothing before the data in flight to it counts as lost, in ms.</summary>
    public int PeerSilenceMs { get; init; } = 1_000;

    /// <summary>The largest entry payload in bytes, at most the log's limit. Larger ones are refused.</summary>
    public int PayloadBytesMax { get; init; } = 1024 * 1024;

    /// <summary>How many applied entries a group keeps in memory for lagging peers: 0 to 1,000,000. Older ones are read
    /// from disk.</summary>
    public int CacheEntries { get; init; } = 256;

    /// <summary>The bytes of entries that all groups together keep in memory for lagging peers. Above this limit, each
    /// group keeps only its share. Older entries are read from disk.</summary>
    public long CacheBytes { get; init; } = 8L * 1024 * 1024;

    /// <summary>The limit of all entries in memory, applied or not, in bytes. See <see cref="EntryCache"/>.</summary>
    public long EntryBytesMax { get; init; } = 256L * 1024 * 1024;

    /// <summary>The bytes of one part of a snapshot, 1 KiB to 256 KiB.</summary>
    public int ChunkBytes { get; init; } = 256 * 1024;

    /// <summary>How long the leader waits for the response to a snapshot part before it resends it, in ms.</summary>
    public int ChunkRetryMs { get; init; } = 1_000;

    /// <summary>How many times a part is resent to an unresponsive peer before the transfer is aborted.</summary>
    public int ChunkTriesMax { get; init; } = 5;

    /// <summary>The maximum number of snapshots that a node sends to another node at once. It limits the memory that
    /// the snapshots use when the other node needs one for each of its groups.</summary>
    public int SnapshotsMax { get; init; } = 16;

    /// <summary>The interval at which the engine checks which log entries it can drop, in ms.</summary>
    public int CompactionMs { get; init; } = 1_000;
}
