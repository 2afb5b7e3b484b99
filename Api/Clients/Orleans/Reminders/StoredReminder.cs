namespace TimeMachine.Orleans;

/// <summary>One version of a reminder's schedule.</summary>
/// <param name="Meta">The reminder.</param>
/// <param name="Version">The version of the schedule.</param>
internal sealed record StoredReminder(ReminderMeta Meta, long Version)
{
    public ChangeOptions IfUnchanged => new() { IfVersion = Version };
}
