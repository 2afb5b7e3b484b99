namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>A debounced version that replaces its job when the job is finished, or when this version is due.
/// </summary>
/// <param name="Version">Its version. It is the job's ETag, and <c>If-Match</c> must name it.</param>
/// <param name="TriggerTime">Its trigger time, in milliseconds since 1970.</param>
internal sealed record SuccessorResponse(long Version, long TriggerTime);
