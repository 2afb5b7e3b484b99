namespace TimeMachine.Core.Jobs.Search;

/// <summary>A job that a search has found.</summary>
/// <param name="Position">The job's position, which contains its key.</param>
/// <param name="State">Claimed during an attempt.</param>
/// <param name="Row">Null if the search did not have to read the row.</param>
internal readonly record struct FoundJob(JobPosition Position, JobState State, JobRow? Row)
{
    public JobKey Key => Position.Key;
}
