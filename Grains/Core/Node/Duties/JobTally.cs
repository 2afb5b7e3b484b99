using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Counts created and undelivered jobs in the vnodes that a node leads, so that each job counts on one node
/// only. When a leader changes, a few jobs may count twice or not at all.</summary>
public sealed class JobTally
{
    /// <summary>Jobs of further routes are counted under the empty key until the counts are reset.</summary>
    private const int RoutesMax = 10_000;

    private const int NotableMax = 16;
    private readonly long[] _skipped = new long[(int)SkipReason.Updated + 1];
    private readonly List<ScheduleEvent> _notable = [];
    private Dictionary<RouteKey, UndeliveredCounts> _undelivered = [];

    /// <summary>Jobs created since the start.</summary>
    public long CreatedCount { get; private set; }

    /// <summary>Jobs that schedules have created since the start.</summary>
    public long OccurrenceCount { get; private set; }

    /// <summary>Next times that new time-zone data has changed since the start.</summary>
    public long MovedCount { get; private set; }

    /// <summary>Returns the nominal times that got no job since the start, indexed by <see cref="SkipReason"/>.
    /// </summary>
    public long[] CopySkipped() => [.. _skipped];

    /// <summary>Returns the first events since the last call that an operator should read.</summary>
    public ScheduleEvent[] TakeNotable()
    {
        ScheduleEvent[] taken = [.. _notable];
        _notable.Clear();
        return taken;
    }

    /// <summary>Returns and resets the counts of jobs that became dead or unknown, by route. The tally does not
    /// change the returned table, so another thread may read it.</summary>
    public IReadOnlyDictionary<RouteKey, UndeliveredCounts> TakeUndelivered()
    {
        var taken = _undelivered;
        _undelivered = [];
        return taken;
    }

    internal void Add(ApplyOutput applied)
    {
        CreatedCount += applied.CreatedCount;
        foreach (var job in applied.Undelivered)
        {
            var isRoom = _undelivered.Count < RoutesMax || _undelivered.ContainsKey(job.Route);
            var route = isRoom ? job.Route : default;
            _undelivered[route] = _undelivered.GetValueOrDefault(route).With(job);
        }

        foreach (var happened in applied.ScheduleEvents)
        {
            Add(happened);
        }
    }

    private void Add(in ScheduleEvent happened)
    {
        OccurrenceCount += happened.Kind == ScheduleEventKind.Created ? 1 : 0;
        MovedCount += happened.Kind == ScheduleEventKind.Moved ? 1 : 0;
        _skipped[(int)happened.Skipped.Reason] += happened.Skipped.Count;
        if (happened.Kind is ScheduleEventKind.Moved or ScheduleEventKind.ZoneUnknown && _notable.Count < NotableMax)
        {
            _notable.Add(happened);
        }
    }
}
