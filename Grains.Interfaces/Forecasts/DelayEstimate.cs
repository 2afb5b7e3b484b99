using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Estimates the delay that a route's rate and hours cause, if each job needs one attempt. Times are in ms
/// since 1970.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.delay-estimate")]
public sealed record DelayEstimate
{
    /// <summary>From when jobs wait over a second for the rate; null if they never do.</summary>
    [Id(0)]
    public long? OverRateFromMs { get; init; }

    /// <summary>The number of jobs that are due while the route is closed.</summary>
    [Id(1)]
    public long OutsideHoursCount { get; init; }

    /// <summary>When the first of these jobs is due; null if there is none.</summary>
    [Id(2)]
    public long? OutsideHoursFromMs { get; init; }

    /// <summary>The highest lateness, which counts from the opening, in ms. Null if the route is paused, or needs
    /// more than a year for its jobs.</summary>
    [Id(3)]
    public long? LatenessMaxMs { get; init; }

    /// <summary>The longest wait of a due job, with closed hours, in ms. Null in the same cases.</summary>
    [Id(4)]
    public long? WaitMaxMs { get; init; }

    /// <summary>When the last job that waits over a second is sent. Null in the same cases, and if no job waits.
    /// </summary>
    [Id(5)]
    public long? BacklogEndMs { get; init; }

    /// <summary>The causes that the estimate ignores, such as <c>lanes</c>, <c>retries</c> and <c>expiry</c>. A setting
    /// such as <c>concurrency</c> is listed if it is set.</summary>
    [Id(6)]
    public ImmutableArray<string> LeftOut { get; init; } = [];
}
