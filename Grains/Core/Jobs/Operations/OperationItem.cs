namespace TimeMachine.Core.Jobs.Operations;

/// <summary>A job in a step of a bulk operation.</summary>
/// <param name="Key">The job.</param>
/// <param name="Due">Its row is first looked up at this time in the due index; 0 for a finished job.</param>
/// <param name="HasRoute">Whether the leader knows the job's route. Otherwise the job could not be sent.</param>
public readonly record struct OperationItem(JobKey Key, UnixMs Due, bool HasRoute);
