using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The attempts of a database in the last hour.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.activity-reply")]
public sealed record ActivityReply : Reply
{
    /// <summary>The highest number of <see cref="Routes"/>.</summary>
    public const int RoutesMax = 1_000;

    /// <summary>The end of the hour, in ms since 1970.</summary>
    [Id(0)]
    public long NowMs { get; init; }

    /// <summary>False if attempts may be missing: a node did not respond, has stopped or restarted within the hour, or
    /// had no room to track them.</summary>
    [Id(1)]
    public bool IsComplete { get; init; }

    /// <summary>The last 60 minutes, oldest first. The last one has not ended yet.</summary>
    [Id(2)]
    public ImmutableArray<ActivityMinute> Minutes { get; init; } = [];

    /// <summary>The lateness of all routes; null if no request was sent.</summary>
    [Id(3)]
    public Lateness? Lateness { get; init; }

    /// <summary>The routes: held ones first, then by failed attempts, dead jobs, succeeded attempts, and id.</summary>
    [Id(4)]
    public ImmutableArray<RouteActivity> Routes { get; init; } = [];

    /// <summary>The jobs that have expired, even if they are no longer stored. A node forgets its count when it
    /// restarts.</summary>
    [Id(5)]
    public long ExpiredCount { get; init; }
}

/// <summary>The attempts that ended in one minute.</summary>
/// <param name="AtMs">The start of the minute, in ms since 1970.</param>
/// <param name="SucceededCount">The attempts that the recipient accepted.</param>
/// <param name="FailedCount">All other attempts, including those without a connection.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.activity-minute")]
public sealed record ActivityMinute(
    [property: Id(0)] long AtMs, [property: Id(1)] long SucceededCount, [property: Id(2)] long FailedCount);

/// <summary>How late requests were sent. Percentiles are rounded up by at most a quarter.</summary>
/// <param name="P50Ms">The median, in ms.</param>
/// <param name="P99Ms">The 99th percentile, in ms.</param>
/// <param name="MaxMs">The highest value, in ms.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lateness")]
public sealed record Lateness([property: Id(0)] long P50Ms, [property: Id(1)] long P99Ms, [property: Id(2)] long MaxMs);
