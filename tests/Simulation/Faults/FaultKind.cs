namespace TimeMachine.Simulation.Faults;

/// <summary>The kinds of fault that a seed may switch on. Numbers are append-only.</summary>
public enum FaultKind
{
    /// <summary>Messages between nodes are lost.</summary>
    Loss = 1,

    /// <summary>Messages between nodes are late.</summary>
    Delay = 2,

    /// <summary>Messages arrive twice.</summary>
    Duplication = 3,

    /// <summary>Messages overtake each other.</summary>
    Reordering = 4,

    /// <summary>The network splits the nodes into two parts.</summary>
    Partition = 5,

    /// <summary>Messages from one part to the other are lost; those in the other direction arrive.</summary>
    OneWayPartition = 6,

    /// <summary>A leading node is cut off from all other nodes.</summary>
    IsolatedLeader = 7,

    /// <summary>A link is cut and restored repeatedly.</summary>
    FlappingLink = 8,

    /// <summary>A node's links are slow and narrow.</summary>
    SlowLink = 9,

    /// <summary>Syncs of a node's log are slow, or hang for a while.</summary>
    SlowSync = 10,

    /// <summary>A sync of a node's log fails.</summary>
    FailedSync = 11,

    /// <summary>A bit of a node's log flips.</summary>
    FlippedBit = 12,

    /// <summary>A node's disk is full.</summary>
    DiskFull = 13,

    /// <summary>A node's disks are lost; it comes back empty.</summary>
    WipedDisk = 14,

    /// <summary>A checkpoint of a node becomes unreadable.</summary>
    DamagedCheckpoint = 15,

    /// <summary>A process ends.</summary>
    ProcessKill = 16,

    /// <summary>A machine loses power; unsynced writes are kept, lost or torn.</summary>
    PowerLoss = 17,

    /// <summary>All machines lose power at once.</summary>
    PowerLossOfAll = 18,

    /// <summary>A process ends at a named point between two steps of a turn.</summary>
    CrashAtPoint = 19,

    /// <summary>Processes restart repeatedly.</summary>
    RestartStorm = 20,

    /// <summary>A process is suspended for a while.</summary>
    Freeze = 21,

    /// <summary>A leading process is suspended for longer than an election timeout.</summary>
    FrozenLeader = 22,

    /// <summary>A leadership is transferred as planned maintenance.</summary>
    Transfer = 23,

    /// <summary>All nodes are restarted one after the other, as planned maintenance.</summary>
    RollingRestart = 24,

    /// <summary>A wall clock is off by a constant.</summary>
    ClockSkew = 25,

    /// <summary>A wall clock drifts.</summary>
    ClockDrift = 26,

    /// <summary>A wall clock steps forward.</summary>
    ClockStepForward = 27,

    /// <summary>A wall clock steps back.</summary>
    ClockStepBack = 28,

    /// <summary>A node joins.</summary>
    Join = 29,

    /// <summary>A node leaves as planned maintenance.</summary>
    Leave = 30,

    /// <summary>A node is permanently lost, and another takes its place.</summary>
    Replace = 31,

    /// <summary>The cluster starts with one node, and grows during the other faults.</summary>
    Growth = 32,

    /// <summary>All wall clocks step forward together.</summary>
    CommonClockStep = 33,

    /// <summary>All wall clocks step back together.</summary>
    CommonClockStepBack = 34,

    /// <summary>A wall clock is a day to a year ahead for a moment.</summary>
    ClockFarAhead = 35,

    /// <summary>The log of a node, or of all nodes, is missing when they start; their rows are present.</summary>
    LogAway = 36,

    /// <summary>A node starts with a copy of another one's log, or all nodes with their neighbour's.</summary>
    LogSwapped = 37,

    /// <summary>The newest segments of a node's log are missing.</summary>
    LogCut = 38,

    /// <summary>A node's log is restored from an older copy; its rows are unchanged.</summary>
    LogOlder = 39,

    /// <summary>The rows of a node, or of all nodes, are missing when they start; their logs are present.</summary>
    RowsAway = 40,

    /// <summary>A node's rows and identity are restored from an older copy; its log is unchanged.</summary>
    RowsOlder = 41,

    /// <summary>A sector of a node's log loses its content until it is written again.</summary>
    BadSector = 42,

    /// <summary>Syncs of a node's log, of its checkpoints, or of both do not return for a while.</summary>
    HungDisk = 43,

    /// <summary>A leader is cut off or crashes while it sends a change of its group's members: at most one other
    /// replica gets the change, and the next leader may not have it.</summary>
    ChangeCut = 45,

    /// <summary>The request to take over a leadership arrives late, when the leader still has its quorum and continues
    /// to lead.</summary>
    LeaseElection = 46,

    /// <summary>File operations of a node, or of all nodes, fail for a while. All stored bytes stay intact.</summary>
    PassingErrors = 47,
}
