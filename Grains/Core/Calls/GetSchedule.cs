using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Calls;

/// <summary>Reads a schedule.</summary>
public sealed record GetSchedule : KeyedRead, IReturns<ScheduleView>
{
    /// <summary>Whether a schedule without an alert also gets its last success.</summary>
    public bool FindsSuccess { get; init; }

    internal static GetSchedule Read(ref ByteReader reader) =>
        new() { Key = reader.Key(), FindsSuccess = reader.Remaining > 0 && reader.Closed(1, 1) == 1 };

    /// <summary>A view with a found success must not be stored, so a backup does not ask for it.</summary>
    internal static ScheduleView? Find(JobStateMachine vnode, JobKey key, bool findsSuccess)
    {
        var view = vnode.GetSchedule(key);
        return findsSuccess && view is { Row: { Definition.Alert: null } row }
            ? view with { Row = row with { Watch = new ScheduleAlerts(vnode.VNode, key).FindSuccess(row) } }
            : view;
    }

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        if (FindsSuccess)
        {
            writer.U8(1);
        }
    }

    internal override JobAnswer Read(JobStateMachine vnode) =>
        Find(vnode, Key, FindsSuccess) is { } schedule
            ? new JobAnswer(ErrorCode.None, schedule.Row.Version) { Body = schedule }
            : new JobAnswer(ErrorCode.ScheduleNotFound);
}
