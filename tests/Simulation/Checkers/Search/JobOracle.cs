using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Simulation.Checkers.Search;

/// <summary>The meaning of filters and the order of searches, written without the product's matcher.</summary>
public static class JobOracle
{
    /// <summary>Returns whether a job meets every condition of a filter.</summary>
    public static bool Matches(JobFilter filter, JobView job) =>
        filter.States.Contains(job.State)
        && (!filter.IsReplayableOnly || job is { State: JobState.Delivered, Content.Meta.IsEmpty: false })
        && (filter.Route.IsEmpty || filter.Route == job.Content.Route)
        && job.Due >= filter.Due.From && job.Due < filter.Due.To
        && (filter.Finished == TimeWindow.Always
            || (IsFinished(job) && job.EndedAt >= filter.Finished.From && job.EndedAt < filter.Finished.To))
        && IsOf(job.Key, filter.Database)
        && (filter.Collection.Length == 0 || job.Key.Collection == filter.Collection)
        && (filter.IdPrefix.Length == 0 || job.Key.Id.StartsWith(filter.IdPrefix, StringComparison.Ordinal))
        && (filter.Tags.IsEmpty || filter.Tags.ToPairs().TrueForAll(job.Content.Tags.ToPairs().Contains));

    /// <summary>Returns whether a key belongs to a database. The names in a simulation are ASCII.</summary>
    public static bool IsOf(JobKey key, string database) => key.Bytes.Length > database.Length
        && key.Bytes[database.Length] == 0 && System.Text.Ascii.Equals(key.Bytes[..database.Length], database);

    /// <summary>Sorts unfinished jobs by due time, followed by finished jobs with the newest first.</summary>
    public static IEnumerable<JobView> InOrder(IEnumerable<JobView> jobs) => jobs
        .OrderBy(IsFinished)
        .ThenBy(job => IsFinished(job) ? -job.EndedAt.Value : job.Due.Value)
        .ThenBy(job => job.Key);

    /// <summary>Returns whether a job is in a final state.</summary>
    public static bool IsFinished(JobView job) =>
        job.State is not (JobState.Scheduled or JobState.Claimed or JobState.Retrying);

    /// <summary>Returns whether no filter or action can tell two jobs apart. Null stands for a missing job.</summary>
    public static bool IsSame(JobView? left, JobView? right) =>
        left is null || right is null ? ReferenceEquals(left, right)
        : (left.Key, left.Version, left.State, left.Due, left.EndedAt, left.IsStopped)
        == (right.Key, right.Version, right.State, right.Due, right.EndedAt, right.IsStopped)
        && (left.Content.Route, left.Content.Tags) == (right.Content.Route, right.Content.Tags);

    /// <summary>Describes a job for a violation.</summary>
    public static string Describe(JobView? job) => job is null
        ? "no job"
        : $"{job.Key} (version {job.Version}, {job.State}, due {job.Due}, ended {job.EndedAt})";
}
