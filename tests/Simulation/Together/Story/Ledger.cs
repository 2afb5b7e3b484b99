using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Front;

namespace TimeMachine.Simulation.Together;

/// <summary>The promises of one collection, and all that its handlers have received. Checks the rule
/// <c>together-read</c>: a read shows the last acknowledged write.</summary>
internal sealed class Ledger(Tenant tenant, Timeline timeline)
{
    private readonly Dictionary<string, List<Promise>> _byId = [];
    private readonly SortedDictionary<string, Promise> _current = new(StringComparer.Ordinal);

    public List<Promise> Promises { get; } = [];

    public List<Arrival> Arrivals { get; } = [];

    /// <summary>For each bulk cancel or delete: when it ran, and the unfinished jobs that it covered.</summary>
    public List<(Period During, List<Promise> Covered)> BulkCancels { get; } = [];

    /// <summary>The newest promise of each job that exists.</summary>
    public IReadOnlyDictionary<string, Promise> Current => _current;

    public static bool IsFinished(Job job) =>
        job.State is not (JobStatus.Scheduled or JobStatus.Running or JobStatus.Retrying);

    public static long NewestVersion(Job job) => job.Successor?.Version ?? job.Version;

    public List<Promise> Of(string id) => _byId.GetValueOrDefault(id) ?? [];

    public void Add(Promise promise)
    {
        tenant.Trace($"is promised {promise}: {promise.Work.Route}, {promise.Work.Health}, {promise.Work.Spec.Lane}");
        _byId.TryAdd(promise.Id, []);
        _byId[promise.Id].Add(promise);
        _current[promise.Id] = promise;
        Promises.Add(promise);
    }

    /// <summary>Adds a new version of a job.</summary>
    /// <param name="promise">The new version.</param>
    /// <param name="earlierAttempts">The attempts that the response admits for the old version; null if the new one is
    /// only its successor.</param>
    public void Replace(Promise promise, int? earlierAttempts)
    {
        End(promise.Id, promise.Request, earlierAttempts);
        if (earlierAttempts is null && _current.TryGetValue(promise.Id, out var old))
        {
            old.Successor = promise;
        }

        Add(promise);
    }

    /// <summary>Notes that a request has ended all versions of a job.</summary>
    /// <param name="id">The job.</param>
    /// <param name="request">When the request was under way.</param>
    /// <param name="attemptCount">The attempts that the response admits; null if more may follow.</param>
    public void End(string id, Period request, int? attemptCount)
    {
        foreach (var promise in Of(id))
        {
            promise.EndedBy ??= request;
            if (attemptCount is { } count)
            {
                promise.AttemptLimit ??= (count, promise == _current.GetValueOrDefault(id) ? 0 : request.ToUs);
            }
        }
    }

    public void Cancel(string id, Period request, int attemptCount)
    {
        End(id, request, attemptCount);
        Of(id).ForEach(static promise => promise.IsCancelled = true);
    }

    /// <summary>Notes that a job's successor is cancelled, while the version before it goes on.</summary>
    public void DropSuccessor(Promise earlier, Period request)
    {
        var successor = _current[earlier.Id];
        successor.EndedBy ??= request;
        successor.AttemptLimit = (0, 0);
        earlier.EndedBy = null;
        earlier.Successor = null;
        _current[earlier.Id] = earlier;
    }

    /// <summary>Notes that a job no longer exists.</summary>
    public void Remove(string id, Period request)
    {
        End(id, request, attemptCount: null);
        _current.Remove(id);
    }

    /// <summary>Compares a read with the last write, and notes whether the job has finished.</summary>
    public void Observe(Job job)
    {
        var current = _current.GetValueOrDefault(job.Id);
        var shown = Of(job.Id).FindLast(promise => promise.Version == NewestVersion(job));

        // A cancel drops a successor, so the older version is shown again.
        if (shown is null || current is null || (shown != current && !current.IsCancelled))
        {
            tenant.Require(false, "together-read", $"{job.Id} has version {NewestVersion(job)}, not {current}");
            return;
        }

        _current[job.Id] = shown;
        if (IsFinished(job))
        {
            shown.Finished = job;
            shown.FinishedUs = Math.Min(shown.FinishedUs, timeline.LastUsOf(job.FinishedAtMs!.Value));
        }
    }
}
