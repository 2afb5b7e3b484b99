namespace TimeMachine.Grains.Interfaces;

/// <summary>A create or a cancel, for <see cref="IJobCalls.BeginEach"/>.</summary>
/// <param name="Job">The job to create; null for a cancel.</param>
/// <param name="CancelId">The id of the job to cancel; null for a create.</param>
/// <param name="Options">The idempotency key and the trace of this call.</param>
public readonly record struct JobCall(JobSpec? Job, string? CancelId, RequestOptions? Options);
