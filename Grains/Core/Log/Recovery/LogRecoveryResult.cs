namespace TimeMachine.Core.Log;

/// <summary>Whether a recovered group may be served.</summary>
public enum GroupCondition : byte
{
    /// <summary>All synced records are intact, or no longer needed.</summary>
    Ok = 1,

    /// <summary>A synced record is or may be lost. End the replica and rebuild it under a new id.</summary>
    Damaged = 2,
}

/// <summary>Whether recovery produced a log, and if not, why.</summary>
public enum LogRecoveryStatus : byte
{
    /// <summary>The log is usable, although some groups may be damaged.</summary>
    Recovered = 1,

    /// <summary>A segment is of a newer format than this program reads; nothing was changed.</summary>
    UnsupportedFormat = 2,

    /// <summary>A segment was written with a different segment size than the options specify.</summary>
    SegmentBytesMismatch = 3,
}

/// <summary>The recovered log, its groups, and the damage that was found.</summary>
public sealed class LogRecoveryResult
{
    /// <summary>Whether recovery produced a log.</summary>
    public LogRecoveryStatus Status { get; internal init; }

    /// <summary>The log, positioned after the last valid batch; null unless it was recovered.</summary>
    public NodeLog? Log { get; internal init; }

    /// <summary>The live and the damaged groups, by id.</summary>
    public IReadOnlyList<RecoveredGroup> Groups { get; internal init; } = [];

    /// <summary>The replica ids that were ended on this node, oldest first. They must never be used again.</summary>
    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> DeadReplicas { get; internal init; } = [];

    /// <summary>Whether a torn tail was cut: writes that were never reported synced.</summary>
    public bool IsTailCut { get; internal init; }

    /// <summary>The slot of the last valid segment; -1 in an empty log.</summary>
    public int TailSlot { get; internal init; } = -1;

    /// <summary>The offset in that slot after the last valid batch, in bytes.</summary>
    public int TailOffset { get; internal init; }

    public long NextBatch { get; internal init; }

    /// <summary>
    /// Whether records of unknown groups were lost, so that a group may be missing from the result. The host must rule
    /// that out, or else end every replica of the node and start a new log.
    /// </summary>
    public bool IsFramingLost { get; internal init; }

    /// <summary>Whether a needed segment is missing. The log then has none of the entries before it.</summary>
    public bool IsSegmentLost { get; internal init; }

    /// <summary>How many bad records, batches and segments were found below the highest synced position.</summary>
    public int DamageCount { get; internal init; }

    /// <summary>The highest epoch of this log in any slot; 0 if there is none.</summary>
    public uint NewestEpoch { get; internal init; }

    /// <summary>The number of files with another log's id or a wrong slot number. They count as free slots.</summary>
    public int ForeignCount { get; internal init; }
}
