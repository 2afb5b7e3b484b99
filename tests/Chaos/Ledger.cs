using System.Collections.Concurrent;

namespace TimeMachine.Chaos;

/// <summary>The stored jobs, and the requests that came for them. Times are of one clock, in ms since 1970.</summary>
internal sealed class Ledger(RunClock clock)
{
    private readonly ConcurrentDictionary<string, LedgerJob> _jobs = new(StringComparer.Ordinal);
    private long _arrived;
    private long _requests;

    /// <summary>Now.</summary>
    public long NowMs => clock.NowMs;

    /// <summary>All jobs whose creation was requested.</summary>
    public IReadOnlyCollection<LedgerJob> Jobs => (IReadOnlyCollection<LedgerJob>)_jobs.Values;

    /// <summary>Their ids.</summary>
    public IEnumerable<string> Ids => _jobs.Keys;

    /// <summary>Requests that came, without repeats of a job.</summary>
    public long Arrived => Interlocked.Read(ref _arrived);

    /// <summary>All requests that came.</summary>
    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>Creates that failed.</summary>
    public ConcurrentQueue<string> Failed { get; } = [];

    /// <summary>The job's id for each request beyond its first.</summary>
    public IEnumerable<string> RepeatedIds =>
        _jobs.SelectMany(static job => job.Value.Arrivals.Skip(1).Select(_ => job.Key));

    /// <summary>A job of the ledger.</summary>
    public LedgerJob this[string id] => _jobs[id];

    /// <summary>Returns the lateness of the jobs that were due in a period.</summary>
    public Lateness LatenessIn(long fromMs, long toMs) =>
        Lateness.Of(Jobs.Where(job => job.TriggerMs >= fromMs && job.TriggerMs < toMs));

    /// <summary>Waits until each job has come, except those whose create has failed.</summary>
    public Task WaitArrivedAsync() => clock.WaitAsync(() => Arrived >= _jobs.Count - Failed.Count);

    /// <summary>Waits until a time, and until each job that was due by then has come.</summary>
    /// <returns>False if it has waited in vain.</returns>
    public async Task<bool> WaitDueAsync(long dueByMs)
    {
        await clock.WaitAsync(dueByMs);
        var owed = Jobs.Where(job => job.TriggerMs <= dueByMs).ToList();
        await clock.WaitAsync(HaveCome);
        return HaveCome();

        bool HaveCome() => owed.TrueForAll(static job => job.Arrivals.Count > 0);
    }

    /// <summary>Notes that a job is about to be created.</summary>
    public void NoteAsked(string id, long triggerMs) => _jobs[id] = new LedgerJob(triggerMs);

    /// <summary>Notes that a job was acknowledged.</summary>
    public void NoteAccepted(string id) => _jobs[id].AcceptedMs = NowMs;

    /// <summary>Notes a request that comes now.</summary>
    public void NoteArrival(string id) => NoteArrival(id, NowMs);

    /// <summary>Notes a request that came earlier.</summary>
    public void NoteArrival(string id, long atMs)
    {
        Interlocked.Increment(ref _requests);
        if (_jobs.TryGetValue(id, out var job) && job.NoteArrival(atMs))
        {
            Interlocked.Increment(ref _arrived);
        }
    }
}
