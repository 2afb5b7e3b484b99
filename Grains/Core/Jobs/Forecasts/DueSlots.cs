namespace TimeMachine.Core.Jobs.Forecasts;

/// <summary>Counts due times in a limited number of slots. Slots are a second wide at first, and double their width
/// when there are too many. None crosses the end of a step, so the counts of the steps stay exact.</summary>
/// <remarks>Steps alone would hide bursts, and so the lateness that a rate limit causes.</remarks>
public sealed class DueSlots(ForecastQuery query)
{
    internal const int SlotsMax = 4_096;

    /// <summary>The routes of a query share this many slots, but each has at least one for each step.</summary>
    private const int SharedSlots = 4 * SlotsMax;

    private const long OverdueSlot = -1;
    private readonly int _slotsMax = Math.Clamp(SharedSlots / (query.Routes.Count + 1), query.StepCount + 1, SlotsMax);
    private readonly Dictionary<long, DueRun> _runs = [];
    private long _widthMs = 1_000;

    /// <summary>Adds the jobs of a run that are due before the end of the window.</summary>
    public void Add(DueRun run)
    {
        for (var index = 0L; index < run.Count && run.TimeOf(index) is var first && first < query.To;)
        {
            var next = run.CountBefore(EndOfSlot(first));
            Put(new DueRun(first, run.TimeOf(next - 1), next - index));
            index = next;
            while (_runs.Count > _slotsMax)
            {
                Widen();
            }
        }
    }

    /// <summary>Returns one run for each slot that has jobs, in order. All overdue jobs share one slot.</summary>
    public List<DueRun> ToList()
    {
        var runs = new List<DueRun>(_runs.Values);
        runs.Sort(static (left, right) => left.First.CompareTo(right.First));
        return runs;
    }

    internal UnixMs EndOfSlot(UnixMs time)
    {
        if (time < query.From)
        {
            return query.From;
        }

        var slot = SlotOf(time);
        var stepEnd = ((slot / query.StepMs) + 1) * query.StepMs;
        return query.From + Math.Min(slot + _widthMs, Math.Min(stepEnd, query.WindowMs));
    }

    /// <summary>Returns the start of a time's slot, in ms after the start of the window.</summary>
    private long SlotOf(UnixMs time)
    {
        var offsetMs = time - query.From;
        return offsetMs < 0 ? OverdueSlot : offsetMs - (offsetMs % query.StepMs % _widthMs);
    }

    private void Put(DueRun run)
    {
        var slot = SlotOf(run.First);
        _runs[slot] = _runs.TryGetValue(slot, out var known) ? known.Join(run) : run;
    }

    private void Widen()
    {
        var runs = new List<DueRun>(_runs.Values);
        _runs.Clear();
        _widthMs *= 2;
        runs.ForEach(Put);
    }
}
