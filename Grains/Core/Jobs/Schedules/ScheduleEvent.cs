namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The kinds of <see cref="ScheduleEvent"/>.</summary>
public enum ScheduleEventKind : byte
{
    /// <summary>An occurrence got its job.</summary>
    Created = 1,

    Skipped = 2,

    /// <summary>A job that was created ahead of its time was removed, because its schedule changed.</summary>
    Withdrawn = 3,

    /// <summary>A job that was not due yet was cancelled by a pause or a delete.</summary>
    Cancelled = 4,

    /// <summary>A finished job was removed, because enough newer ones have finished.</summary>
    Erased = 5,

    /// <summary>New time-zone data changed the next nominal time.</summary>
    Moved = 6,

    /// <summary>The leader's time-zone data lacks the schedule's zone.</summary>
    ZoneUnknown = 7,

    /// <summary>An alert was created, because a time has had no success by its deadline.</summary>
    Alerted = 8,

    /// <summary>The end of an alert was reported, because the schedule is no longer overdue.</summary>
    Recovered = 9,

    /// <summary>The schedule was brought back to a clock that has stepped back.</summary>
    Rewound = 10,

    /// <summary>A job that waited for a retry was cancelled, because a newer time got its job.</summary>
    Replaced = 11,
}

/// <summary>An event of an applied command, for logs, metrics and the simulator's checkers.</summary>
/// <param name="Kind">What happened.</param>
/// <param name="Command">The number of the command.</param>
/// <param name="Key">The job; for Skipped, Moved, ZoneUnknown and Rewound the schedule.</param>
public readonly record struct ScheduleEvent(ScheduleEventKind Kind, CommandNumber Command, JobKey Key)
{
    /// <summary>Created, Alerted and Recovered: the nominal time. Moved: the new one; 0 if there is none. Rewound:
    /// the time after which the schedule continues; 0 if its cursor has not moved.</summary>
    public UnixMs Nominal { get; init; }

    /// <summary>Moved: the old nominal time.</summary>
    public UnixMs Before { get; init; }

    /// <summary>Skipped: the times.</summary>
    public SkippedTimes Skipped { get; init; }

    /// <summary>Cancelled and Replaced: the result.</summary>
    public CancelResult Cancel { get; init; }
}
