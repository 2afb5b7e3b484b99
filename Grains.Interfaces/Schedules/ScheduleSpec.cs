namespace TimeMachine.Grains.Interfaces;

/// <summary>A schedule to create or replace.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.schedule-spec")]
public sealed record ScheduleSpec
{
    /// <summary>The id: 1 to 200 code points, without braces.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>When it occurs.</summary>
    [Id(1)]
    public required ScheduleTiming Timing { get; init; }

    /// <summary>The route of its jobs.</summary>
    [Id(2)]
    public required string Route { get; init; }

    /// <summary>The meta of its jobs: JSON in UTF-8, at most 256 KiB.</summary>
    [Id(3)]
    public ReadOnlyMemory<byte> Meta { get; init; }

    /// <summary>The delivery mode of its jobs. Default: the mode of the route.</summary>
    [Id(4)]
    public Delivery Mode { get; init; }

    /// <summary>A job expires if it is not sent within this many ms after its trigger time; null for never.</summary>
    [Id(5)]
    public long? ExpireAfterMs { get; init; }

    /// <summary>The policy for times that passed during a pause or an outage.</summary>
    [Id(6)]
    public ScheduleMissed Missed { get; init; }

    /// <summary>How far <see cref="ScheduleMissed.All"/> reaches back, in ms: 1 second to 100 years.</summary>
    [Id(7)]
    public long MissedWindowMs { get; init; } = Limits.MissedWindowMsDefault;

    /// <summary>The policy for a time at which an earlier job is unfinished.</summary>
    [Id(8)]
    public ScheduleOverlap Overlap { get; init; }

    /// <summary>All jobs are delayed by the same amount, which is derived from the id. This is its limit, in ms: at
    /// most a day.</summary>
    [Id(9)]
    public long JitterMs { get; init; }

    /// <summary>How many finished jobs are kept: 1 to 1,000. It removes no dead or unknown job.</summary>
    [Id(10)]
    public int KeepLast { get; init; } = Limits.KeepLastDefault;

    /// <summary>The tags of its jobs; see <see cref="JobSpec.Tags"/>.</summary>
    [Id(11)]
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>Whether <see cref="Missed"/> also applies to times that pass while the route is paused.</summary>
    [Id(12)]
    public bool PausesWithRoute { get; init; }

    /// <summary>Reports that the schedule has not succeeded in time; null for no alerts.</summary>
    [Id(13)]
    public ScheduleAlert? Alert { get; init; }

    /// <summary>Whether the job of a new time cancels the earlier jobs that wait for a retry. They then do not count
    /// for <see cref="Overlap"/>.</summary>
    [Id(14)]
    public bool ReplacesRetries { get; init; }

    /// <summary>The lane of its jobs; null for none. Its key is the schedule's id, because a schedule and its jobs are
    /// in one vnode. Each job sets the lane's limits, unless they are fixed.</summary>
    [Id(15)]
    public LaneSpec? Lane { get; init; }
}
