namespace TimeMachine.Core.Raft;

/// <summary>The state that a replica recovers from disk when it starts.</summary>
public readonly record struct RaftStart
{
    public required GroupId Group { get; init; }

    public required ReplicaId Self { get; init; }

    /// <summary>Term and vote; zero for a new replica.</summary>
    public HardState HardState { get; init; }

    public required RaftLog Log { get; init; }

    /// <summary>Entries up to here are in the state machine's checkpoint.</summary>
    public LogIndex Applied { get; init; }

    public required PayloadArena Arena { get; init; }
}

/// <summary>The result of a proposal.</summary>
public enum ProposeStatus : byte
{
    /// <summary>Appended; it may still be replaced by another leader's entry.</summary>
    Accepted = 0,

    NotLeader = 1,

    /// <summary>Leadership is being handed over.</summary>
    Transferring = 2,

    /// <summary>Too much is uncommitted, or a majority lags in applying.</summary>
    Overloaded = 3,

    /// <summary>Another configuration change is not committed yet.</summary>
    ChangePending = 4,

    /// <summary>No entry of the leader's own term is committed yet.</summary>
    TermNotReady = 5,

    /// <summary>The change is not valid for the current configuration: see <see cref="Configuration.With"/>.</summary>
    Invalid = 6,
}

/// <summary>The result of a read request.</summary>
public enum ReadStatus : byte
{
    /// <summary>The result follows in a later Ready.</summary>
    Accepted = 0,

    NotLeader = 1,

    /// <summary>No entry of the leader's own term is committed yet.</summary>
    TermNotReady = 2,

    /// <summary>Too many reads are waiting.</summary>
    Overloaded = 3,
}

/// <summary>The result of a request to transfer leadership.</summary>
public enum TransferStatus : byte
{
    /// <summary>The transfer has begun, or was already under way to this target.</summary>
    Accepted = 0,

    NotLeader = 1,

    /// <summary>The target is not a voter, or is the leader itself.</summary>
    Invalid = 2,

    /// <summary>Another transfer is under way.</summary>
    Busy = 3,
}
