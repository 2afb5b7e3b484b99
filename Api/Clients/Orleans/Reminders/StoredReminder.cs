namespace TimeMachine.Orleans;

/// <summary>One version of a reminder's schedule.</summary>
/// <param name="Meta">The reminder.</param>
/// <param name="Version">The version of the schedule.</param>
/// <param name="IsOlder">Whether it has the collection and the id of release 0.2.0.</param>
internal sealed record StoredReminder(ReminderMeta Meta, long Version, bool IsOlder)
{
    public ChangeOptions IfUnchanged => new() { IfVersion = Version };
}
