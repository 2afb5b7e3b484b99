using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs.Operations;

/// <summary>A job in a step of a bulk operation.</summary>
/// <param name="Key">The job.</param>
/// <param name="Due">The job's due time, for a fast lookup in the due index; 0 for a finished job.</param>
/// <param name="MayWake">False if a run, a redrive or a move must skip the job: its route is missing, or its database
/// has no room for a redrive.</param>
public readonly record struct OperationItem(JobKey Key, UnixMs Due, bool MayWake)
{
    /// <summary>The cursor of a step that ends with this job. It is not encoded.</summary>
    internal JobPosition Position { get; init; }

    /// <summary>The version to which the job's mark has followed it. It is not encoded.</summary>
    internal CommandNumber? MovedVersion { get; init; }
}
