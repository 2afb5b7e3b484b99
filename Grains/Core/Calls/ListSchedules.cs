using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Calls;

/// <summary>Lists the schedules of a collection or of a database.</summary>
public sealed record ListSchedules : ListCall<ScheduleView>
{
    private const byte SuccessFlag = 1;
    private const byte OverdueFlag = 2;
    private const byte PrefixFlag = 4;

    /// <inheritdoc cref="GetSchedule.FindsSuccess"/>
    public bool FindsSuccess { get; init; }

    /// <summary>Whether only overdue schedules are listed. They have an index, so the others are not read.</summary>
    public bool IsOverdueOnly { get; init; }

    /// <summary>Only the ids that begin with this text are listed; empty for all. It needs a collection.</summary>
    public string IdPrefix { get; init; } = "";

    public override FeatureLevel LevelNeeded => FeatureLevel.Floor.With(FeatureLevel.SchedulePrefixes, HasPrefix);

    private protected override string Prefix => IdPrefix;

    /// <summary>Many vnodes get a prefix at once, each with a small share of the page's bytes. A large schedule from
    /// each of them would exceed the page's memory. An empty page needs a position at which the next one begins.
    /// </summary>
    private protected override bool LeavesOutLarge =>
        HasPrefix && Range is { BytesMax: < JobContent.MetaBytesMax, After.IsEmpty: false };

    private protected override byte Space => IsOverdueOnly ? RowSpace.Overdue : RowSpace.Schedules;

    private bool HasPrefix => IdPrefix.Length > 0;

    private byte Flags =>
        (byte)((FindsSuccess ? SuccessFlag : 0) | (IsOverdueOnly ? OverdueFlag : 0) | (HasPrefix ? PrefixFlag : 0));

    internal static ListSchedules Read(ref ByteReader reader)
    {
        var range = ListRange.Read(ref reader);
        var flags = reader.Remaining == 0 ? 0 : reader.Closed(1, SuccessFlag | OverdueFlag | PrefixFlag);
        var idPrefix = (flags & PrefixFlag) == 0 ? "" : reader.Name();
        if (idPrefix.Length > 0 && range.Collection.Length == 0)
        {
            reader.Fail();
        }

        return new ListSchedules
        {
            Range = range,
            FindsSuccess = (flags & SuccessFlag) != 0,
            IsOverdueOnly = (flags & OverdueFlag) != 0,
            IdPrefix = idPrefix,
        };
    }

    internal override bool WasTrivial(in JobAnswer answer) =>
        HasPrefix && answer.Body is ListPage<ScheduleView> { Items.Count: 0, Next.IsEmpty: true };

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        if (Flags != 0)
        {
            writer.U8(Flags);
        }

        if (HasPrefix)
        {
            writer.Name(IdPrefix);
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
