using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <content>Reads schedules.</content>
public sealed partial class JobStateMachine
{
    /// <inheritdoc cref="ScheduleTable.Count"/>
    public long ScheduleCount => Schedules.Count;

    /// <inheritdoc cref="ScheduleTable.NextWake"/>
    public UnixMs? NextWake => Schedules.NextWake;

    internal ScheduleTable Schedules => _vnode.Schedules;

    /// <summary>Reads a schedule; null if there is none.</summary>
    public ScheduleView? GetSchedule(JobKey key) =>
        _store.TryGet([RowSpace.Schedules, .. key.Bytes], out var value)
        && ScheduleTable.Decode(value) is { State: not ScheduleState.Deleted } row
            ? new ScheduleView(key, row)
            : null;

    /// <summary>Computes the hash of the schedules from their rows, and checks that the indexes agree with them.
    /// </summary>
    private UInt128 RecomputeScheduleHash()
    {
        var (sum, wakeCount) = (UInt128.Zero, 0L);
        var overdueCount = 0L;
        foreach (var stored in AllRows(RowSpace.Schedules))
        {
            sum += JobTable.HashOf(KeyOf(stored), stored.Value.Span);
            wakeCount += HasWakeRow(stored) ? 1 : 0;
            overdueCount += HasOverdueRow(stored) ? 1 : 0;
        }

        Invariant.Require(CountRows(RowSpace.Wakes) == wakeCount);
        Invariant.Require(CountRows(RowSpace.Overdue) == overdueCount);
        return sum;
    }

    private bool HasOverdueRow(StoredRow stored)
    {
        var isOverdue = ScheduleTable.Decode(stored.Value).Watch.IsOverdue;
        Invariant.Require(!isOverdue || _store.TryGet([RowSpace.Overdue, .. KeyOf(stored).Bytes], out _));
        return isOverdue;
    }

    private bool HasWakeRow(StoredRow stored)
    {
        var wakeAt = ScheduleTable.Decode(stored.Value).NextWake;
        Invariant.Require(wakeAt == default
            || (NextWake <= wakeAt && _store.TryGet(ScheduleTable.WakeKey(KeyOf(stored), wakeAt), out _)));
        return wakeAt != default;
    }
}
