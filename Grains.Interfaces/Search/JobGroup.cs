using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>A collection, a route or a reason, with the number of its jobs.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.job-group")]
public sealed record JobGroup
{
    /// <summary>The collection's name, the route's id, or the reason.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The number of jobs in each state. Every state has an entry.</summary>
    [Id(1)]
    public required ImmutableDictionary<JobStatus, long> States { get; init; }
}
