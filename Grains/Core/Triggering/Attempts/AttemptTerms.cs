using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The facts about a claimed job that decide when it is tried again.</summary>
/// <param name="Route">The job's route.</param>
/// <param name="FailedCount">The number of earlier attempts that failed.</param>
/// <param name="TriedSince">When the time for retries began.</param>
/// <param name="GiveUpAt">When that time ends, unless the route was closed meanwhile.</param>
/// <param name="ExpiresAt">When the job expires; 0 for never.</param>
internal readonly record struct AttemptTerms(
    RouteKey Route, int FailedCount, UnixMs TriedSince, UnixMs GiveUpAt, UnixMs ExpiresAt);
