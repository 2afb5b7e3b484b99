using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs;

/// <content>Reads schedules.</content>
public sealed partial class JobStateMachine
{
    /// <inheritdoc cref="ScheduleTable.Count"/>
    public long ScheduleCount => Schedules.Count;

    /// <summary>The number of schedules that have missed the deadline of their alert, and have not succeeded since.
    /// </summary>
    public long OverdueScheduleCount => Schedules.OverdueCount;

    /// <inheritdoc cref="ScheduleTable.NextWake"/>
    public UnixMs? NextWake => Schedules.NextWake;

    internal ScheduleTable Schedules => _vnode.Schedules;

    /// <summary>Reads a schedule; null if there is none.</summary>
    public ScheduleView? GetSchedule(JobKey key) =>
        _store.TryGet([RowSpace.Schedules, .. key.Bytes], out var value)
        && ScheduleTable.Decode(value) is { State: not ScheduleState.Deleted } row
            ? new ScheduleView(key, row)
            : null;
}
