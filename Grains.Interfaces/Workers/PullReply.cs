using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The jobs that a worker now holds.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.pull-reply")]
public sealed record PullReply : Reply
{
    /// <summary>Empty if no job was due in time.</summary>
    [Id(0)]
    public ImmutableArray<LeasedJob> Jobs { get; init; } = [];

    /// <summary>Whether the worker must extend the leases at once, and may begin only the jobs that are then
    /// <see cref="LeaseState.Held"/>. Without that receipt, a job is released after 1 s.</summary>
    [Id(1)]
    public bool AwaitsReceipts { get; init; }

    /// <summary>How long the pull waited on the node for its jobs, in ms; null if the node has not measured it.
    /// </summary>
    [Id(2)]
    public long? WaitedMs { get; init; }

    /// <summary>2 if the cluster accepts progress, postponements and declined jobs; otherwise null.</summary>
    [Id(3)]
    public int? Protocol { get; init; }

    /// <summary>Whether the cluster stores <see cref="Settlement.TraceId"/>.</summary>
    [Id(4)]
    public bool AcceptsTraceIds { get; init; }

    /// <summary>Whether a lane or the route's concurrency holds other jobs back until these are settled. The worker
    /// should then report each of them at once.</summary>
    [Id(5)]
    public bool AwaitsReports { get; init; }

    /// <summary>Returns whether the jobs have been on their way for so long that their leases may have lapsed, and no
    /// receipt would show that. Such jobs must be released, or extended before they begin.</summary>
    /// <param name="sincePull">The time since the caller began the pull.</param>
    public bool IsStale(TimeSpan sincePull) =>
        !AwaitsReceipts && !Jobs.IsEmpty && sincePull.TotalMilliseconds - WaitedMs > Limits.LeaseMsMin;
}
