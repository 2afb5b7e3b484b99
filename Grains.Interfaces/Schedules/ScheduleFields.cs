namespace TimeMachine.Grains.Interfaces;

/// <summary>The fields that a patch of a schedule changes.</summary>
[Flags]
[GenerateSerializer]
[Alias("timemachine.schedule-fields")]
public enum ScheduleFields
{
    /// <summary>No field.</summary>
    None = 0,

    /// <summary><see cref="ScheduleTiming.Cron"/>.</summary>
    Cron = 1 << 0,

    /// <summary><see cref="ScheduleTiming.Dialect"/>.</summary>
    Dialect = 1 << 1,

    /// <summary><see cref="ScheduleTiming.EveryMs"/>.</summary>
    EveryMs = 1 << 2,

    /// <summary><see cref="ScheduleTiming.AnchorMs"/>.</summary>
    AnchorMs = 1 << 3,

    /// <summary><see cref="ScheduleTiming.Interval"/>.</summary>
    Interval = 1 << 4,

    /// <summary><see cref="ScheduleTiming.Unit"/>.</summary>
    Unit = 1 << 5,

    /// <summary><see cref="ScheduleTiming.AnchorLocal"/>.</summary>
    AnchorLocal = 1 << 6,

    /// <summary><see cref="ScheduleTiming.Dates"/>.</summary>
    Dates = 1 << 7,

    /// <summary><see cref="ScheduleTiming.TimeZone"/>.</summary>
    TimeZone = 1 << 8,

    /// <summary><see cref="ScheduleTiming.StartMs"/>.</summary>
    StartMs = 1 << 9,

    /// <summary><see cref="ScheduleTiming.EndMs"/>.</summary>
    EndMs = 1 << 10,

    /// <summary><see cref="ScheduleTiming.Count"/>.</summary>
    Count = 1 << 11,

    /// <summary><see cref="ScheduleTiming.ExcludeDates"/>.</summary>
    ExcludeDates = 1 << 12,

    /// <summary><see cref="ScheduleSpec.Route"/>.</summary>
    Route = 1 << 13,

    /// <summary><see cref="ScheduleSpec.Meta"/>.</summary>
    Meta = 1 << 14,

    /// <summary><see cref="ScheduleSpec.Tags"/>.</summary>
    Tags = 1 << 15,

    /// <summary><see cref="ScheduleSpec.Mode"/>.</summary>
    Mode = 1 << 16,

    /// <summary><see cref="ScheduleSpec.ExpireAfterMs"/>.</summary>
    ExpireAfterMs = 1 << 17,

    /// <summary><see cref="ScheduleSpec.Missed"/>.</summary>
    Missed = 1 << 18,

    /// <summary><see cref="ScheduleSpec.MissedWindowMs"/>.</summary>
    MissedWindowMs = 1 << 19,

    /// <summary><see cref="ScheduleSpec.PausesWithRoute"/>.</summary>
    PausesWithRoute = 1 << 20,

    /// <summary><see cref="ScheduleSpec.Overlap"/>.</summary>
    Overlap = 1 << 21,

    /// <summary><see cref="ScheduleSpec.JitterMs"/>.</summary>
    JitterMs = 1 << 22,

    /// <summary><see cref="ScheduleSpec.KeepLast"/>.</summary>
    KeepLast = 1 << 23,

    /// <summary><see cref="ScheduleSpec.Alert"/>.</summary>
    Alert = 1 << 24,

    /// <summary><see cref="ScheduleSpec.ReplacesRetries"/>.</summary>
    ReplacesRetries = 1 << 25,

    /// <summary><see cref="ScheduleSpec.Lane"/>.</summary>
    Lane = 1 << 26,
}
