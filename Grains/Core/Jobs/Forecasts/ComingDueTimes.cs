using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Forecasts;

/// <summary>Finds when the jobs will be due that the schedules of a vnode have not created yet. If there are too many
/// schedules, the first ones by key stand for all.</summary>
internal sealed class ComingDueTimes(
    JobStateMachine vnode, ForecastQuery query, ITimeZones zones, Predicate<ScheduleRow> isCutOff)
{
    private const int RowsPerTurn = 32;
    private const int RunsPerTurn = 256;

    /// <summary>The work for which <see cref="ForecastQuery.SchedulesMax"/> allows: a day of an hourly schedule.
    /// </summary>
    private const int RunsPerSchedule = 25;

    /// <summary>The most rows that are listed for each schedule to read, because some are deleted.</summary>
    private const int RowsPerSchedule = 4;

    private const int StepsPerRun = 8;
    private int _scheduleCount;
    private long _runCount;

    /// <summary>The runs of the most frequent schedule. They do not count, or it alone could stand for all others.
    /// </summary>
    private long _exemptRunCount;

    public RouteSlots Slots { get; private set; } = new(query);

    public bool IsExact { get; private set; } = true;

    private bool IsSpent =>
        _scheduleCount >= query.SchedulesMax || _runCount - _exemptRunCount >= query.SchedulesMax * RunsPerSchedule;

    /// <summary>Each item stands for a limited amount of work.</summary>
    public IEnumerable<JobAnswer?> Read()
    {
        var after = default(JobKey);
        for (var rowCount = 0; !IsSpent && rowCount < query.SchedulesMax * RowsPerSchedule;)
        {
            if (vnode.ListKeys(RowSpace.Schedules, query.Database, "", after, RowsPerTurn) is not var (keys, isCut))
            {
                yield return null;
                continue;
            }

            foreach (var piece in ReadPage(keys))
            {
                yield return piece;
            }

            if (!isCut && !IsSpent)
            {
                yield break;
            }

            after = keys[^1];
            rowCount += keys.Count;
            yield return null;
        }

        foreach (var piece in Extrapolate())
        {
            yield return piece;
        }
    }

    private IEnumerable<JobAnswer?> ReadPage(List<JobKey> keys)
    {
        var probe = vnode.VNode.Probe;
        for (var i = 0; i < keys.Count && !IsSpent; i++)
        {
            if (!probe.HasSchedule(keys[i]))
            {
                keys[(i + 1)..Math.Min(keys.Count, i + Math.Max(1, probe.AheadCount))]
                    .ForEach(next => probe.HasSchedule(next));
                yield return null;
            }

            if (vnode.GetSchedule(keys[i]) is not { } schedule)
            {
                continue;
            }

            _scheduleCount++;
            var runsBefore = _runCount;
            foreach (var piece in AddTimes(schedule.Key, schedule.Row))
            {
                yield return piece;
            }

            _exemptRunCount = Math.Max(_exemptRunCount, _runCount - runsBefore);
        }
    }

    /// <summary>The cursor is past all times whose jobs exist, so no job counts twice.</summary>
    private IEnumerable<JobAnswer?> AddTimes(JobKey key, ScheduleRow row)
    {
        var definition = row.Definition;
        if (row.State != ScheduleState.Active || row.IsSuspended || isCutOff(row))
        {
            yield break;
        }

        if (Timeline.Of(definition.Timetable, zones, row.CreatedAt) is not { } timeline)
        {
            IsExact = false;
            yield break;
        }

        var slots = Slots[Slots.IndexOf(definition.Content.Route)];
        var delay = new JobDelay(definition.DelayMsOf(key), definition.Timetable.End);
        var past = delay.LastDueBy(query.From - 1);
        var cursor = row.Cursor.Since < past ? row.Cursor with { Since = past } : row.Cursor;
        var countLeft = row.CountLeft;
        while (countLeft > 0 && timeline.Next(cursor) is { } next && delay.DueOf(next.Time) < query.To)
        {
            var until = delay.LastDueBy(slots.EndOfSlot(delay.DueOf(next.Time)) - 1);
            var times = timeline.RunUntil(cursor, until, StepsPerRun);
            var run = new DueRun(delay.DueOf(times.First), delay.DueOf(times.Last), times.Count);
            slots.Add(run.Count <= countLeft ? run : new DueRun(run.First, run.TimeOf(countLeft - 1), countLeft));
            countLeft -= run.Count;
            cursor = times.Cursor;
            if (++_runCount % RunsPerTurn == 0)
            {
                yield return null;
            }
        }
    }

    /// <summary>A database's use counts its schedules together with its unfinished jobs.</summary>
    private IEnumerable<JobAnswer?> Extrapolate()
    {
        var jobCount = 0L;
        var jobs = new JobFilter { Database = query.Database, States = StateSet.Unfinished };
        foreach (var result in vnode.Query(new VNodeQuery(QueryKind.Count, jobs)))
        {
            foreach (var count in result?.Counts ?? [])
            {
                jobCount += count;
            }

            yield return null;
        }

        IsExact = false;
        var total = vnode.UseOf(System.Text.Encoding.UTF8.GetBytes(query.Database)).Jobs - jobCount;
        if (_scheduleCount == 0 || total <= _scheduleCount)
        {
            yield break;
        }

        var sample = Slots;
        var scale = new CountScale(total, _scheduleCount);
        Slots = new RouteSlots(query);
        for (var route = 0; route < sample.Count; route++)
        {
            foreach (var run in sample[route].ToList())
            {
                Slots[route].Add(run with { Count = scale.Next(run.Count) });
            }

            yield return null;
        }
    }
}
