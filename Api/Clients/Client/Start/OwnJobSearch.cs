using System.Net;

namespace TimeMachine.Client;

/// <summary>One look at the cluster. It finds the routes on which a job of the start waits for a worker.</summary>
/// <param name="client">The application's client.</param>
/// <param name="jobs">The jobs of the start. Those that no longer matter are removed.</param>
/// <param name="served">The routes of this process's workers.</param>
internal sealed class OwnJobSearch(TimeMachineClient client, OwnJobs jobs, IReadOnlySet<string> served)
{
    /// <summary>After this time, the job in front in a lane counts as one of the start too.</summary>
    public static readonly TimeSpan LanePatience = TimeSpan.FromMinutes(1);

    /// <summary>The start may have used another client, or plain HTTP. So a job that was created during the start, and
    /// that no worker has taken for this time, counts as one of the start too.</summary>
    public static readonly TimeSpan OtherClientPatience = TimeSpan.FromMinutes(5);

    /// <summary>A search for such jobs reads at most so many of each route, once in <see cref="LanePatience"/>.
    /// </summary>
    private const int OtherJobsMax = 1_000;

    /// <summary>Allows for the time of a request, and for a difference between the clocks.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private readonly DateTimeOffset _now = client.Time.GetUtcNow();
    private readonly HashSet<string> _routes = [];

    /// <summary>One waiting job is enough for a collection. Its others are read by a later search.</summary>
    private readonly HashSet<string> _collections = [];

    /// <param name="patience">How long a job must have been due.</param>
    /// <param name="token">Cancels the search.</param>
    /// <exception cref="TimeMachineException">The cluster is unavailable.</exception>
    public async Task<HashSet<string>> RunAsync(TimeSpan patience, CancellationToken token)
    {
        await AddJobsOfOtherClientsAsync(token).ConfigureAwait(false);
        foreach (var own in jobs.ListDueBy(_now - patience).Where(own => !_collections.Contains(own.Key.Collection)))
        {
            try
            {
                await (own.Key.IsSchedule ? AddJobsOfAsync(own, token) : CheckAsync(own, token)).ConfigureAwait(false);
            }
            catch (TimeMachineException refusal) when (refusal.Error.Status == (int)HttpStatusCode.Forbidden)
            {
                CheckUnreadable(own);
            }
        }

        return _routes;
    }

    private async Task AddJobsOfOtherClientsAsync(CancellationToken token)
    {
        if (_now - jobs.BegunAt < OtherClientPatience || _now - jobs.SearchedAt < LanePatience)
        {
            return;
        }

        jobs.SearchedAt = _now;
        var waiting = new JobSearch
        {
            States = [JobState.Scheduled],
            DueFrom = jobs.BegunAt,
            DueTo = _now - OtherClientPatience,
        };
        try
        {
            foreach (var route in served)
            {
                var found = client.SearchAsync(waiting with { Route = route }, null, token).Take(OtherJobsMax);
                await foreach (var job in found.Where(IsNew).ConfigureAwait(false))
                {
                    jobs.Add(new(new(job.Collection!, job.Id, IsSchedule: false), job.TriggerTime));
                }
            }
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == (int)HttpStatusCode.Forbidden)
        {
            client.Warnings.Note(
                "The start", "If it waits for a job of another client, the application needs the scope read.");
        }
    }

    private bool IsNew(Job job) => job.NominalTime is null && job.CreatedAt >= jobs.BegunAt;

    private async Task CheckAsync(OwnJob own, CancellationToken token)
    {
        var job = await client.Jobs(own.Key.Collection).GetAsync(own.Key.Id, token).ConfigureAwait(false);
        if (job is not { State: JobState.Scheduled or JobState.Retrying or JobState.Claimed }
            || !served.Contains(job.Route))
        {
            jobs.Remove(own);
        }
        else if (job.BlockedBy is { } front)
        {
            AddFront(own, front);
        }
        else if (job.NextAttemptAt > _now)
        {
            own.DueAt = job.NextAttemptAt.Value;
        }
        else if (job.State != JobState.Claimed)
        {
            _routes.Add(job.Route);
            _collections.Add(own.Key.Collection);
        }
    }

    private void AddFront(OwnJob own, string front)
    {
        if (_now - own.DueAt >= LanePatience)
        {
            jobs.Add(new(own.Key with { Id = front }, own.DueAt));
        }
    }

    /// <summary>Replaces a schedule with its jobs, apart from those that were due before it was written.</summary>
    private async Task AddJobsOfAsync(OwnJob own, CancellationToken token)
    {
        var (collection, id, _) = own.Key;
        var schedule = await client.Schedules(collection).GetAsync(id, token).ConfigureAwait(false);
        var hasJob = false;
        foreach (var open in schedule?.OpenJobs ?? [])
        {
            var job = await client.Jobs(collection).GetAsync(open, token).ConfigureAwait(false);
            if (job is not null && job.TriggerTime >= own.DueAt - Tolerance)
            {
                jobs.Add(new(new(collection, open, IsSchedule: false), job.TriggerTime));
                hasJob = true;
            }
        }

        if (!hasJob && schedule?.Next is [{ JobId: { } first } next, ..])
        {
            jobs.Add(new(new(collection, first, IsSchedule: false), next.At + schedule.Delay + Tolerance));
        }

        jobs.Remove(own);
    }

    /// <summary>Without the scope <c>read</c>, a job's route and state are unknown.</summary>
    private void CheckUnreadable(OwnJob own)
    {
        if (own.IsHandled || own.Key.IsSchedule)
        {
            jobs.Remove(own);
        }
        else
        {
            _routes.UnionWith(served);
            _collections.Add(own.Key.Collection);
        }
    }
}
