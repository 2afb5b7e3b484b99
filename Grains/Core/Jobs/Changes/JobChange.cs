namespace TimeMachine.Core.Jobs.Changes;

/// <summary>A job got a new state or version, or was deleted. A deleted job shows its last state.</summary>
/// <remarks><paramref name="At"/> is the time of the command.</remarks>
public readonly record struct JobChange(
    JobKey Key, RouteKey Route, JobTags Tags, JobState State, CommandNumber Version, UnixMs At, bool IsDeleted);
