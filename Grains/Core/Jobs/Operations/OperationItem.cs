namespace TimeMachine.Core.Jobs.Operations;

/// <summary>A job in a step of a bulk operation.</summary>
/// <param name="Key">The job.</param>
/// <param name="Due">The job's due time, for a fast lookup in the due index; 0 for a finished job.</param>
/// <param name="HasRoute">Whether the job's route exists. If not, a run, a redrive or a move skips the job.</param>
public readonly record struct OperationItem(JobKey Key, UnixMs Due, bool HasRoute)
{
    /// <summary>The version to which the job's mark has followed it. It is not encoded.</summary>
    internal CommandNumber? MovedVersion { get; init; }
}
