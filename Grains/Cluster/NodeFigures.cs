using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Cluster;

/// <summary>A node's metrics at one moment.</summary>
internal sealed record NodeFigures
{
    /// <summary>Whether the node can send the jobs of all vnodes that it leads.</summary>
    public bool IsReady { get; init; }

    /// <summary>The cluster's feature level, as this node knows it.</summary>
    public int Level { get; init; }

    /// <summary>The highest feature level that this node reads.</summary>
    public int LevelMax { get; init; }

    /// <summary>The cluster's feature level if this node cannot read it; otherwise 0.</summary>
    public int LevelMissing { get; init; }

    /// <summary>The lateness of the oldest due job that another node could send sooner, in ms.</summary>
    public long OldestDueUnsentMs { get; init; }

    public LateJobs Late { get; init; } = new();

    /// <summary>How far the node's clock is ahead of the lower median of all clocks, in ms.</summary>
    public long ClockSkewMs { get; init; }

    /// <summary>How far the node's due clock is ahead of its wall clock, in ms.</summary>
    public long DueAheadOfWallMs { get; init; }

    /// <summary>Jobs that are due soon and kept in memory.</summary>
    public int ArmedJobs { get; init; }

    public int OpenClaims { get; init; }

    /// <summary>Routes whose recipients accept nothing at the moment: their jobs wait.</summary>
    public int HeldRoutes { get; init; }

    /// <summary>At most 1,000 of the held routes.</summary>
    public IReadOnlyList<HeldRoute> Held { get; init; } = [];

    public int Leaders { get; init; }

    public int Replicas { get; init; }

    /// <summary>Vnodes that are damaged and have no other copy.</summary>
    public int DamagedVNodes { get; init; }

    public long UnappliedEntries { get; init; }

    public int LogSegments { get; init; }

    /// <summary>Whether the disk is too full for new work.</summary>
    public bool IsStorageFull { get; init; }

    /// <summary>Messages from other nodes that were malformed or of an unknown version, since the start.</summary>
    public long RefusedMessages { get; init; }

    /// <summary>Due jobs that only a sweep found, since the start. More than 0 indicates a bug.</summary>
    public long WheelMissed { get; init; }

    /// <summary>Claims proposed since the start.</summary>
    public long ClaimsProposed { get; init; }

    /// <summary>Claims that had no effect when applied, since the start.</summary>
    public long ClaimsRefused { get; init; }

    /// <summary>Claims taken over from a previous leader, since the start.</summary>
    public long ClaimsInherited { get; init; }

    /// <summary>Claims released because a check before the write failed, since the start.</summary>
    public long SendsReleased { get; init; }

    /// <summary>Jobs that expired, since the start.</summary>
    public long JobsExpired { get; init; }

    /// <summary>Jobs created in the vnodes that this node leads, since the start.</summary>
    public long JobsCreated { get; init; }

    /// <summary>Unfinished jobs of the vnodes that this node leads, by database.</summary>
    public IReadOnlyList<KeyValuePair<string, long>> Pending { get; init; } = [];

    /// <summary>Jobs that became dead or unknown since the previous sample, by route.</summary>
    public IReadOnlyDictionary<RouteKey, UndeliveredCounts> Undelivered { get; init; } =
        new Dictionary<RouteKey, UndeliveredCounts>();

    /// <summary>For each existing route that fails or has failed: the send time of its newest accepted job.</summary>
    public IReadOnlyDictionary<RouteKey, UnixMs> AcceptedSentAt { get; init; } = new Dictionary<RouteKey, UnixMs>();
}
