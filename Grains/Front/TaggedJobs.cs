using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Prepares one bulk cancel that selects by tags. It finds a schedule that will create more such jobs, and
/// can cancel a few waiting jobs by their versions, which writes only to their own vnodes.</summary>
internal sealed class TaggedJobs(VNodeSearch search, IVNodes vnodes, OperationSpec spec)
{
    public const string NotCounted = "The counts may be too low: some jobs may have been cancelled directly, "
        + "before this operation was stored.";

    /// <summary>More jobs need a stored operation.</summary>
    private const int JobsMax = 64;

    /// <summary>The jobs are read again if a client has changed one since the read.</summary>
    private const int RoundsMax = 3;

    private const string Remedy = "A cancel does not stop a schedule. Delete the schedule too.";
    private const string MayContinue = $"A schedule may continue to create jobs with these tags. {Remedy}";

    public string? Warning { get; private set; }

    public long ChangedCount { get; private set; }

    public long SkippedCount { get; private set; }

    /// <summary>Whether a job may have been cancelled.</summary>
    public bool HasBegun { get; private set; }

    /// <returns>False if a stored operation must cancel the jobs, or the rest of them.</returns>
    public async Task<bool> TryCancelAsync(bool isDirect)
    {
        if (vnodes.Level < FeatureLevel.TaggedQueries)
        {
            Warning = isDirect ? MayContinue : null;
            return false;
        }

        for (var round = 0; round < RoundsMax; round++)
        {
            if (await FindAsync() is not { } jobs || !isDirect || await IsStoredAsync())
            {
                return false;
            }

            // A cancelled job gives its place in a lane to the next job. So the jobs that wait for a place are
            // cancelled first.
            jobs.Sort(static (left, right) => JobPosition.Of(right).CompareTo(JobPosition.Of(left)));
            if (await TryCancelAsync(jobs.FindAll(static job => job.IsParked))
                && await TryCancelAsync(jobs.FindAll(static job => !job.IsParked)))
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>Null if there are too many jobs, or if one of them cannot be cancelled directly.</returns>
    private async Task<List<JobView>?> FindAsync()
    {
        var results = await search.AskAllAsync(new VNodeQuery(QueryKind.Tagged, spec.Filter) { Limit = JobsMax });
        Warning = results.SelectMany(static result => result.Groups).FirstOrDefault() is { } collection
            ? $"A schedule of the collection '{collection.Name}' continues to create jobs with these tags. {Remedy}"
            : results.Any(static result => result.GroupsReached.Length > 0) ? MayContinue : null;
        var jobs = results.SelectMany(static result => result.Jobs).ToList();
        var isFew = jobs.Count <= JobsMax && results.All(static result => result.Reached == JobPosition.End);
        return isFew && jobs.TrueForAll(IsWaiting) ? jobs : null;
    }

    private static bool IsWaiting(JobView job) =>
        job is { State: JobState.Scheduled or JobState.Retrying, Successor: null } && job.Key.Collection != Locks.Home;

    /// <summary>A client repeats a request as a stored operation, and may then create new jobs. If the first request
    /// was only delayed, it must not cancel those. So this check runs after the jobs are read.</summary>
    private async Task<bool> IsStoredAsync()
    {
        var list = new SearchVNode(new(QueryKind.Operations, new JobFilter { Database = spec.Filter.Database }));
        var answer = await vnodes.AskAsync(new VNodeId(0), list);
        var result = answer.BodyOf(list) ?? throw new QueryRefusedException(answer.Code);
        return result.Operations.Any(row => row.Spec.Id == spec.Id);
    }

    /// <returns>Whether all of the jobs have ended.</returns>
    private async Task<bool> TryCancelAsync(List<JobView> jobs)
    {
        if (jobs.Count == 0)
        {
            return true;
        }

        HasBegun = true;
        var answers = await vnodes.AskAllAsync(jobs.ConvertAll(static job => new JobRequest
        {
            Kind = JobRequestKind.CancelUnfinished,
            Key = job.Key,
            IfMatch = job.Version,
            RequestId = RequestIds.Draw(),
        }));
        var endedCount = answers.Count(
            static one => one.IsOk || one.Code is ErrorCode.Finished or ErrorCode.JobNotFound);
        var changedCount = answers.Count(static one => one.IsOk);
        ChangedCount += changedCount;
        SkippedCount += endedCount - changedCount;
        return endedCount == jobs.Count;
    }
}
