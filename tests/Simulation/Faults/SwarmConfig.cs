using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Network;

namespace TimeMachine.Simulation.Faults;

/// <summary>What a seed draws before its run: size, timing and the kinds of fault.</summary>
public sealed record SwarmConfig
{
    /// <summary>Nodes 1 to this number exist; those above <see cref="InitialNodeCount"/> wait to join. 3 to
    /// 7.</summary>
    public required int NodeCount { get; init; }

    /// <summary>Nodes that form the cluster at the start: 1, or at least 3.</summary>
    public required int InitialNodeCount { get; init; }

    /// <summary>Vnodes: 4 to 24.</summary>
    public required int VNodeCount { get; init; }

    /// <summary>The cluster's target of voters for each vnode.</summary>
    public int ReplicaCount { get; init; } = 3;

    /// <summary>Heartbeat interval in milliseconds: 50 to 400, more with many nodes.</summary>
    public required int HeartbeatMs { get; init; }

    /// <summary>Least election timeout in milliseconds: 6 to 12 heartbeats.</summary>
    public required int ElectionMinMs { get; init; }

    /// <summary>Greatest election timeout: twice the least.</summary>
    public int ElectionMaxMs => ElectionMinMs * 2;

    /// <summary>The faults that are on, ascending; at least 9 kinds.</summary>
    public required IReadOnlyList<FaultKind> Faults { get; init; }

    /// <summary>The most bytes of entries in one append: small ones make followers catch up in steps.</summary>
    public int AppendBytesMax { get; init; } = 8 * 1024;

    /// <summary>How often each kind strikes: 1 to 4 times.</summary>
    public required int Intensity { get; init; }

    /// <summary>How links behave without a fault.</summary>
    public required LinkQuality UsualLink { get; init; }

    /// <summary>The log disk of each node.</summary>
    public required LogDiskOptions LogDisk { get; init; }

    /// <summary>The checkpoint disk of each node.</summary>
    public required CheckpointDiskOptions CheckpointDisk { get; init; }

    /// <summary>Snapshots of the checkpoint disk below this key are a node's identity and are not damaged.</summary>
    public long FirstSnapshotKey { get; init; } = 16;

    /// <summary>A good wall clock is off by at most this, in milliseconds.</summary>
    public int GoodClockErrorMs { get; init; } = 5;

    /// <summary>All faults are over at this time, in microseconds.</summary>
    public long FaultsEndUs { get; init; } = 8 * 60 * 1_000_000L;

    /// <summary>The run ends at this time, in microseconds.</summary>
    public long EndUs { get; init; } = 10 * 60 * 1_000_000L;

    /// <summary>The number of jobs that are created at once and due in the same millisecond; 0 for none.</summary>
    public int HerdSize { get; init; }

    /// <summary>Draws whether the run has a routine, and the routine's steps.</summary>
    public ulong RoutineSeed { get; init; }

    /// <summary>The maintenance that an operator performs during the run.</summary>
    public RoutineKind Routine { get; init; }

    /// <summary>Whether groups lose their majority, and with it committed entries. The checkers that follow one history
    /// of each group's log and members are off in such a run.</summary>
    public bool LosesMajority { get; init; }

    /// <summary>Whether the SQL database is emptied, or restored from an older dump.</summary>
    public bool LosesSql { get; init; }

    /// <summary>Whether the run has a single node, whose log is damaged.</summary>
    public bool DamagesOnlyCopy { get; init; }

    /// <summary>Whether the run loses a majority, the SQL database, or both.</summary>
    public bool HasDisaster => LosesMajority || LosesSql || DamagesOnlyCopy;

    /// <summary>Whether the run has the product's timing and one fault at a time, and checks when jobs arrive.
    /// </summary>
    public bool JudgesLateness { get; init; }

    /// <summary>Whether a route may keep as many jobs in memory as in the product, whatever the seed.</summary>
    public bool HasUsualRouteShare { get; init; }

    /// <summary>Whether the nodes have the product's default settings, except for the log's sizes.</summary>
    public bool HasProductSettings { get; init; }

    /// <summary>Whether the run skips idle time, and has the product's periods for scrubs and erasures.</summary>
    public bool SpansMonths { get; init; }

    /// <summary>Whether the clients compare the replies with their own records, usually those of the product's grains.
    /// The checkers that follow each job through the logs are off in such a run.</summary>
    public bool UsesFront { get; init; }

    /// <summary>Whether the retention of finished jobs outlasts the run.</summary>
    public bool KeepsFinishedJobs { get; init; }

    /// <summary>The most open claims of a vnode. Half of them may be leases.</summary>
    public int VNodeClaimsMax { get; init; } = new Core.Jobs.JobOptions().ClaimsMax;

    /// <summary>One letter for the zone of each node; empty if they have none.</summary>
    public string Zones { get; init; } = "";

    /// <summary>How many nodes the new cluster waits for.</summary>
    public int ExpectedNodes { get; init; } = 1;

    /// <summary>How long a node is away until it is replaced; null for the product's default.</summary>
    public long? HealAfterMs { get; init; }

    /// <summary>Whether the run mainly tests the herd, with few faults.</summary>
    public bool HasLargeHerd => HerdSize >= Swarming.LargeHerd;

    /// <summary>Returns whether a kind of fault is on.</summary>
    public bool Has(FaultKind kind) => Faults.Contains(kind);
}
