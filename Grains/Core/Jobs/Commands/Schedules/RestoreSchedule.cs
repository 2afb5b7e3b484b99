using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Writes a schedule of a backup, unless one with its id exists. The old cluster may have run the times since
/// the backup, so they are skipped.</summary>
public sealed record RestoreSchedule : ScheduleCommand
{
    public override JobCommandKind Kind => JobCommandKind.RestoreSchedule;

    /// <summary>The encoded <see cref="ScheduleRow"/>. A malformed one is refused when it is applied.</summary>
    public ReadOnlyMemory<byte> Row { get; init; }

    /// <summary>The log index from which later versions are counted.</summary>
    public LogIndex NumbersFrom { get; init; }

    internal override bool NeedsRetention => false;

    internal static RestoreSchedule Read(in CommandHead head, ReadOnlyMemory<byte> payload, ref ByteReader reader) =>
        new()
        {
            Common = ReadCommon(head, ref reader),
            Row = reader.Slice(payload, JobContent.MetaBytesMax),
            NumbersFrom = new LogIndex(reader.VarI64()),
        };

    private protected override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        writer.Bytes(Row.Span);
        writer.VarI64(NumbersFrom.Value);
    }

    private protected override JobAnswer Change(ApplyContext vnode, ScheduleRow? stored)
    {
        if (ScheduleRow.Decode(Row) is not { IsPlausible: true } row
            || NumbersFrom.Value is < 0 or > CommandNumber.IndexMax)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        vnode.RaiseNumbers(NumbersFrom);
        if (stored is { State: not ScheduleState.Deleted })
        {
            return vnode.Done();
        }

        if (vnode.Fences.Check(row.Definition.Content.Route, RouteRevision) is { } fenced)
        {
            return fenced;
        }

        if (new OccurrenceJobs(vnode, Key).LimitOf(row, Terms) is not ErrorCode.None and var limit)
        {
            return new JobAnswer(limit);
        }

        row = new ScheduleAlerts(vnode, Key).Restored(row).WithNewestSettled() with
        {
            Version = vnode.Number,
            RouteRevision = RouteRevision,
            RestoredAt = Time,
            IsWaiting = false,
        };
        if (!vnode.Rules.AreBefore04 && ScheduleRewind.IsNeeded(row, Time))
        {
            // The backup was made while the clocks were ahead.
            row = ScheduleRewind.Apply(vnode, Key, row);
        }

        return Store(vnode, stored, row.Replanned(vnode));
    }
}
