using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A schedule with a job at each multiple of <see cref="EveryMs"/> from its start to the ledger's horizon.
/// </summary>
internal sealed record TrialSchedule(string Id, int Serial, UnixMs Start)
{
    public const long EveryMs = 30 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The ledger's name for a job of a schedule, in the same vnode.</summary>
    public static string NameOf(string schedule, UnixMs nominal) => OccurrenceId.Of(schedule, nominal.ToString());
}

/// <summary>Everything that the node has acknowledged to its client, and sent to its recipient.</summary>
/// <param name="horizon">The time by which every job is due.</param>
internal sealed class Ledger(UnixMs horizon)
{
    private Dictionary<string, TrialJob> _jobs = [];
    private List<string> _ids = [];
    private int _lastSerial;

    public UnixMs Horizon => horizon;

    /// <summary>The schedules that were not deleted.</summary>
    public List<TrialSchedule> Schedules { get; private init; } = [];

    /// <summary>All ids, in the order of their first writes.</summary>
    public IReadOnlyList<string> Ids => _ids;

    public IEnumerable<TrialJob> Jobs => _ids.Select(id => _jobs[id]);

    public TrialJob this[string id] => _jobs[id];

    public TrialJob? Find(string id) => _jobs.GetValueOrDefault(id);

    public void Put(TrialJob job)
    {
        if (!_jobs.ContainsKey(job.Id))
        {
            _ids.Add(job.Id);
        }

        _jobs[job.Id] = job;
    }

    public int NextSerial() => ++_lastSerial;

    public Ledger Clone() => new(horizon)
    {
        _jobs = new(_jobs),
        _ids = [.. _ids],
        _lastSerial = _lastSerial,
        Schedules = [.. Schedules],
    };
}
