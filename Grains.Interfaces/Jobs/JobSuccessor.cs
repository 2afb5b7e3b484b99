namespace TimeMachine.Grains.Interfaces;

/// <summary>A debounced version that replaces its job when the job is finished, or when this version is due.
/// </summary>
/// <param name="Version">Its version. A precondition must name this one.</param>
/// <param name="TriggerTimeMs">Its trigger time, in ms since 1970.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.job-successor")]
public sealed record JobSuccessor([property: Id(0)] long Version, [property: Id(1)] long TriggerTimeMs);
