using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Calls;

/// <summary>Lists the schedules of a collection or of a database.</summary>
public sealed record ListSchedules : ListCall<ScheduleView>
{
    private const byte SuccessFlag = 1;
    private const byte OverdueFlag = 2;

    /// <inheritdoc cref="GetSchedule.FindsSuccess"/>
    public bool FindsSuccess { get; init; }

    /// <summary>Whether only overdue schedules are listed. They have an index, so the others are not read.</summary>
    public bool IsOverdueOnly { get; init; }

    private protected override byte Space => IsOverdueOnly ? RowSpace.Overdue : RowSpace.Schedules;

    private byte Flags => (byte)((FindsSuccess ? SuccessFlag : 0) | (IsOverdueOnly ? OverdueFlag : 0));

    internal static ListSchedules Read(ref ByteReader reader)
    {
        var range = ListRange.Read(ref reader);
        var flags = reader.Remaining == 0 ? 0 : reader.Closed(1, SuccessFlag | OverdueFlag);
        return new ListSchedules
        {
            Range = range,
            FindsSuccess = (flags & SuccessFlag) != 0,
            IsOverdueOnly = (flags & OverdueFlag) != 0,
        };
    }

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        if (Flags != 0)
        {
            writer.U8(Flags);
        }
    }

    private protected override ScheduleView? Find(JobStateMachine vnode, JobKey key)
    {
        // The keys of the index include those of schedules that have succeeded again.
        var view = GetSchedule.Find(vnode, key, FindsSuccess);
        return IsOverdueOnly && view is { Row.Watch.IsOverdue: false } ? null : view;
    }

    private protected override bool HasRow(JobStateMachine vnode, JobKey key) =>
        FindsSuccess ? vnode.VNode.Probe.Alerts.HasSuccess(key) : vnode.VNode.Probe.HasSchedule(key);
}
