using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The numbers of jobs that are due in the window of a forecast.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.due-counts")]
public sealed record ForecastCounts
{
    /// <summary>The waiting jobs that were due before the window.</summary>
    [Id(0)]
    public long OverdueCount { get; init; }

    /// <summary>For each step, the waiting jobs that exist.</summary>
    [Id(1)]
    public ImmutableArray<long> Stored { get; init; } = [];

    /// <summary>For each step, the jobs that active schedules have not created yet.</summary>
    [Id(2)]
    public ImmutableArray<long> Coming { get; init; } = [];
}
