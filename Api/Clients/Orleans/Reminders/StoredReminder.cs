namespace TimeMachine.Orleans;

/// <summary>One version of a reminder's schedule.</summary>
/// <param name="Meta">The reminder.</param>
/// <param name="Version">The version of the schedule.</param>
internal sealed record StoredReminder(ReminderMeta Meta, long Version)
{
    /// <summary>Whether its latest finished tick has expired.</summary>
    public bool HasExpiredTick { get; private init; }

    public ChangeOptions IfUnchanged => new() { IfVersion = Version };

    public static StoredReminder Of(Schedule schedule) => new(ReminderMeta.Parse(schedule.Meta), schedule.Version)
    {
        HasExpiredTick = schedule.FinishedJobs is [.., { State: JobState.Expired }],
    };
}
