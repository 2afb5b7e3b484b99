namespace TimeMachine.Core.Jobs.Operations;

/// <summary>The versions in a job's row that a bulk operation may change. A job and its successor have their own tags,
/// and the successor can be newer than the operation.</summary>
internal readonly record struct MeantVersions(bool IsCurrent, bool IsSuccessor)
{
    public bool IsAny => IsCurrent || IsSuccessor;

    /// <param name="operation">The operation.</param>
    /// <param name="row">The job.</param>
    /// <param name="movedVersion">The version to which the job's mark has followed it, if any.</param>
    public static MeantVersions Of(OperationRow operation, JobRow row, CommandNumber? movedVersion = null)
    {
        return new MeantVersions(IsMeant(row), row.Successor is { } successor && IsMeant(successor));

        bool IsMeant(JobRow version)
        {
            var filter = operation.Spec.Filter;
            var isFollowed = version.Version == movedVersion && filter.Due.Contains(version.TriggerTime);
            return (version.Version < operation.Start || isFollowed) && version.Content.Tags.ContainsAll(filter.Tags);
        }
    }
}
