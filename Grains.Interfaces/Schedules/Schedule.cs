using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>A stored schedule.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.schedule")]
public sealed record Schedule
{
    /// <summary>Its definition.</summary>
    [Id(0)]
    public required ScheduleSpec Spec { get; init; }

    /// <summary>Its state.</summary>
    [Id(1)]
    public ScheduleStatus State { get; init; }

    /// <summary>Rises with each change of the definition, each pause and each resume.</summary>
    [Id(2)]
    public long Version { get; init; }

    /// <summary>When it was created, in ms since 1970.</summary>
    [Id(3)]
    public long CreatedAtMs { get; init; }

    /// <summary>The delay of its jobs after their nominal times, in ms; see <see
    /// cref="ScheduleSpec.JitterMs"/>.</summary>
    [Id(4)]
    public long DelayMs { get; init; }

    /// <summary>The next times without a job: ten, or one in a list. Empty during a pause.</summary>
    [Id(5)]
    public ImmutableArray<ScheduleTime> Next { get; init; } = [];

    /// <summary>The number of jobs that it has created, without runs and backfills.</summary>
    [Id(6)]
    public long CreatedCount { get; init; }

    /// <summary>The number of times that got no job.</summary>
    [Id(7)]
    public long SkippedCount { get; init; }

    /// <summary>The ten newest runs of skipped times, oldest first.</summary>
    [Id(8)]
    public ImmutableArray<ScheduleSkip> Skipped { get; init; } = [];

    /// <summary>The ids of up to eight of its newest unfinished jobs.</summary>
    [Id(9)]
    public ImmutableArray<string> OpenJobs { get; init; } = [];

    /// <summary>Its newest finished jobs, in the order in which they finished.</summary>
    [Id(10)]
    public ImmutableArray<ScheduleJob> FinishedJobs { get; init; } = [];

    /// <summary>The 32 newest ranges in which every time has had its job.</summary>
    [Id(11)]
    public ImmutableArray<ScheduleRange> Filled { get; init; } = [];

    /// <summary>The collection of the schedule and its jobs.</summary>
    [Id(12)]
    public string Collection { get; init; } = "";

    /// <summary>The timing in plain English.</summary>
    [Id(13)]
    public string? Description { get; init; }

    /// <summary>Why the times may not be the intended ones, and what to do; otherwise null.</summary>
    [Id(14)]
    public string? Warning { get; init; }

    /// <summary>Why an active schedule runs no jobs now: clock, route, job or route_deleted. Otherwise null.</summary>
    [Id(15)]
    public string? WaitingFor { get; init; }

    /// <summary>When the job of its newest successful time was delivered, in ms since 1970; null if none is known.
    /// Without an alert, it is known only while that job is kept.</summary>
    [Id(16)]
    public long? LastSuccessAtMs { get; init; }

    /// <summary>The deadline that it has missed, in ms since 1970; null if it is not overdue. The next success or a
    /// pause clears it. Only a schedule with an <see cref="ScheduleSpec.Alert"/> becomes overdue.</summary>
    [Id(17)]
    public long? OverdueSinceMs { get; init; }
}
