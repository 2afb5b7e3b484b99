using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Hosting;

/// <summary>A node's metrics at one moment.</summary>
internal sealed record NodeFigures
{
    /// <summary>The label under which all databases and routes without separate metrics are counted.</summary>
    public const string Other = "other";

    /// <summary>Whether the node can send the jobs of all vnodes that it leads.</summary>
    public bool IsReady { get; init; }

    /// <summary>The cluster's feature level, as this node knows it.</summary>
    public int Level { get; init; }

    /// <summary>The cluster's feature level if this node cannot read it; otherwise 0.</summary>
    public int LevelMissing { get; init; }

    /// <summary>One value for each of <see cref="NodeInstrument.All"/>, in its order.</summary>
    public IReadOnlyList<double> Values { get; init; } = new double[NodeInstrument.All.Count];

    public LateJobs Late { get; init; } = new();

    /// <summary>The times that schedules have skipped since the start, indexed by <see cref="SkipReason"/>.</summary>
    public IReadOnlyList<long> Skipped { get; init; } = [];

    /// <summary>The first events of schedules since the previous sample that an operator should read.</summary>
    public ScheduleEvent[] ScheduleEvents { get; init; } = [];

    public NodeMemory Memory { get; init; }

    /// <summary>At most 1,000 of the held routes.</summary>
    public IReadOnlyList<HeldRoute> Held { get; init; } = [];

    /// <summary>All held routes, even those beyond the limit of <see cref="Held"/>.</summary>
    public IReadOnlyList<RouteKey> AllHeld { get; init; } = [];

    /// <summary>Unfinished jobs of the vnodes that this node leads, by database.</summary>
    public IReadOnlyList<KeyValuePair<string, long>> Pending { get; init; } = [];

    /// <inheritdoc cref="TriggerEngine.LeasesByRoute"/>
    public IReadOnlyList<KeyValuePair<RouteKey, int>> Leases { get; init; } = [];

    /// <summary>Jobs that became dead or unknown since the previous sample, by route.</summary>
    public IReadOnlyDictionary<RouteKey, UndeliveredCounts> Undelivered { get; init; } =
        new Dictionary<RouteKey, UndeliveredCounts>();

    /// <summary>For each existing route that fails or has failed: the send time of its newest accepted job.</summary>
    public IReadOnlyDictionary<RouteKey, UnixMs> AcceptedSentAt { get; init; } = new Dictionary<RouteKey, UnixMs>();
}
