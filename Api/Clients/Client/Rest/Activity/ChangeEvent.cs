namespace TimeMachine.Client;

/// <summary>A change of a job, or a gap in the events.</summary>
/// <param name="Job">The job after the change. Null means that changes were lost, so reload your jobs.</param>
/// <param name="Cursor">Pass this cursor to continue without loss. Some events may then arrive again.</param>
public sealed record ChangeEvent(ChangedJob? Job, string Cursor);

/// <summary>A job that has got a new state or version, or was removed.</summary>
/// <param name="Collection">Its collection.</param>
/// <param name="Id">Its id.</param>
/// <param name="Route">The id of its route.</param>
/// <param name="State">Its new state, or its last one if it was removed.</param>
/// <param name="Version">Its version.</param>
/// <param name="At">When it changed.</param>
/// <param name="IsDeleted">Whether a bulk operation or a schedule has removed it.</param>
public sealed record ChangedJob(
    string Collection,
    string Id,
    string Route,
    JobState State,
    long Version,
    DateTimeOffset At,
    [property: JsonPropertyName("deleted")] bool IsDeleted = false);

internal sealed record ChangePage(IReadOnlyList<ChangedJob> Events, bool Gap, bool More, string Cursor);
