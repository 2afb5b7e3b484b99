using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Selects jobs of a database. A job must meet every condition that is set.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.job-selector")]
public sealed record JobSelector
{
    /// <summary>Only jobs of this collection.</summary>
    [Id(0)]
    public string? Collection { get; init; }

    /// <summary>Only jobs of this route.</summary>
    [Id(1)]
    public string? Route { get; init; }

    /// <summary>Only jobs in one of these states. Empty for any state.</summary>
    [Id(2)]
    public ImmutableArray<JobStatus> States { get; init; } = [];

    /// <summary>Only jobs whose ids begin with this text.</summary>
    [Id(3)]
    public string? IdPrefix { get; init; }

    /// <summary>Only jobs that have all of these tags.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>Only jobs that are due at this time or later, in ms since 1970. A finished job has its last attempt's
    /// due time.</summary>
    [Id(5)]
    public long? DueFromMs { get; init; }

    /// <summary>Only jobs that are due before this time, in ms since 1970.</summary>
    [Id(6)]
    public long? DueToMs { get; init; }

    /// <summary>Only jobs that finished at this time or later, in ms since 1970.</summary>
    [Id(7)]
    public long? FinishedFromMs { get; init; }

    /// <summary>Only jobs that finished before this time, in ms since 1970.</summary>
    [Id(8)]
    public long? FinishedToMs { get; init; }

    /// <summary>Only dead and unknown jobs with exactly this <see cref="Job.Reason"/>.</summary>
    [Id(9)]
    public string? Reason { get; init; }

    /// <summary>Only jobs whose ids are any key in braces followed by this text.</summary>
    [Id(10)]
    public string? LaneId { get; init; }
}
