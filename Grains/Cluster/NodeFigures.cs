using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Cluster;

/// <summary>A node's metrics at one moment.</summary>
internal sealed record NodeFigures
{
    /// <summary>Whether the node can fire the jobs of all vnodes that it leads.</summary>
    public bool IsReady { get; init; }

    /// <summary>The cluster's feature level, as it knows it.</summary>
    public int Level { get; init; }

    /// <summary>The highest feature level that it reads.</summary>
    public int LevelMax { get; init; }

    /// <summary>The cluster's feature level if this node cannot read it; otherwise 0.</summary>
    public int LevelMissing { get; init; }

    /// <summary>How late the oldest due job is that another node could send sooner, in ms.</summary>
    public long OldestDueUnsentMs { get; init; }

    /// <summary>All late jobs, by reason.</summary>
    public LateJobs Late { get; init; } = new();

    /// <summary>How far its clock is ahead of the lower median, in ms.</summary>
    public long ClockSkewMs { get; init; }

    /// <summary>How far its due clock is ahead of its wall clock, in ms.</summary>
    public long DueAheadOfWallMs { get; init; }

    /// <summary>Jobs of the near window in memory.</summary>
    public int ArmedJobs { get; init; }

    /// <summary>Claims without an outcome.</summary>
    public int OpenClaims { get; init; }

    /// <summary>Routes whose recipients accept nothing at the moment: their jobs wait.</summary>
    public int HeldRoutes { get; init; }

    /// <summary>These routes by name; at most 1,000.</summary>
    public IReadOnlyList<HeldRoute> Held { get; init; } = [];

    /// <summary>Vnodes that it leads.</summary>
    public int Leaders { get; init; }

    /// <summary>Replicas of vnodes that it has.</summary>
    public int Replicas { get; init; }

    /// <summary>Vnodes that are damaged and have no other copy.</summary>
    public int DamagedVNodes { get; init; }

    /// <summary>Entries in its log that are not applied yet.</summary>
    public long UnappliedEntries { get; init; }

    /// <summary>Segments of its log in use.</summary>
    public int LogSegments { get; init; }

    /// <summary>Whether its disk is too full for new work.</summary>
    public bool IsStorageFull { get; init; }

    /// <summary>Messages of other nodes that were malformed or of an unknown version, since the start.</summary>
    public long RefusedMessages { get; init; }

    /// <summary>Due jobs that only a sweep found, since the start. More than 0 indicates a bug.</summary>
    public long WheelMissed { get; init; }

    /// <summary>Claims proposed since the start.</summary>
    public long ClaimsProposed { get; init; }

    /// <summary>Claims that had no effect when applied, since the start.</summary>
    public long ClaimsRefused { get; init; }

    /// <summary>Claims taken over from a previous leader, since the start.</summary>
    public long ClaimsInherited { get; init; }

    /// <summary>Claims given back because a check before the write refused, since the start.</summary>
    public long SendsReleased { get; init; }

    /// <summary>Jobs that expired, since the start.</summary>
    public long JobsExpired { get; init; }

    /// <summary>Jobs created in the vnodes that it leads, since the start.</summary>
    public long JobsCreated { get; init; }

    /// <summary>Unfinished jobs of the vnodes that it leads, by database.</summary>
    public IReadOnlyList<KeyValuePair<string, long>> Pending { get; init; } = [];

    /// <summary>Jobs that became dead or unknown since the figures before, by route.</summary>
    public IReadOnlyDictionary<RouteKey, UndeliveredCounts> Undelivered { get; init; } =
        new Dictionary<RouteKey, UndeliveredCounts>();

    /// <summary>Of the routes that fail or failed before, if they exist: when the newest job was sent that their
    /// recipients accepted.</summary>
    public IReadOnlyDictionary<RouteKey, UnixMs> AcceptedSentAt { get; init; } = new Dictionary<RouteKey, UnixMs>();
}
