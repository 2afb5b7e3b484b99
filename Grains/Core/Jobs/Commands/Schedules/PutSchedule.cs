using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Creates a schedule, or replaces its definition. An equal definition keeps the version.</summary>
public sealed record PutSchedule : ScheduleCommand
{
    private const byte OnlyCreatesFlag = 1;
    private const byte SwitchFlag = 2;

    public override JobCommandKind Kind => JobCommandKind.PutSchedule;

    public required ScheduleDefinition Definition { get; init; }

    /// <summary>Whether a schedule with another definition is left as it is.</summary>
    public bool OnlyCreates { get; init; }

    /// <summary>The leader sets it. The commands of releases before 0.2.0 lack it, and keep their effect.</summary>
    public TimetableSwitch? Switch { get; init; }

    internal override bool NeedsRetention => false;

    internal static PutSchedule Read(in CommandHead head, ReadOnlyMemory<byte> payload, ref ByteReader reader)
    {
        var (common, definition) = (ReadCommon(head, ref reader), ScheduleDefinition.Read(payload, ref reader));
        var flags = reader.Closed(0, OnlyCreatesFlag | SwitchFlag);
        return new PutSchedule
        {
            Common = common,
            Definition = definition,
            OnlyCreates = (flags & OnlyCreatesFlag) != 0,
            Switch = (flags & SwitchFlag) == 0 ? null : TimetableSwitch.Read(ref reader),
        };
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        Definition.Write(writer);
        writer.U8((byte)((OnlyCreates ? OnlyCreatesFlag : 0) | (Switch is null ? 0 : SwitchFlag)));
        Switch?.Write(writer);
    }

    private protected override JobAnswer Change(ApplyContext vnode, ScheduleRow? stored)
    {
        if (vnode.Fences.Check(Definition.Content.Route, RouteRevision) is { } fenced)
        {
            return fenced;
        }

        if (stored is null or { State: ScheduleState.Deleted })
        {
            return Create(vnode, stored);
        }

        if (Definition.IsSameAs(stored.Definition))
        {
            // The route may have been deleted and created again.
            var revision = stored.RouteRevision > RouteRevision ? stored.RouteRevision : RouteRevision;
            return Store(vnode, stored, (stored with { RouteRevision = revision }).Replanned(vnode));
        }

        return OnlyCreates ? new JobAnswer(ErrorCode.ScheduleExists, stored.Version) : Replace(vnode, stored);
    }

    private JobAnswer Create(ApplyContext vnode, ScheduleRow? deleted)
    {
        var row = new ScheduleRow
        {
            State = ScheduleState.Active,
            Version = vnode.Number,
            CreatedAt = Time,
            Definition = Definition,
            RouteRevision = RouteRevision,
            Cursor = new TimetableCursor(Time),
            Next = Time + 1,
        };
        return new OccurrenceJobs(vnode, Key).LimitOf(row, Terms) is not ErrorCode.None and var limit
            ? new JobAnswer(limit)
            : Store(vnode, deleted, row.Replanned(vnode));
    }

    private JobAnswer Replace(ApplyContext vnode, ScheduleRow stored)
    {
        if (vnode.CheckGrowth(addsJob: false, addsBytes: Definition.Bytes > stored.Definition.Bytes) is { } refused)
        {
            return refused;
        }

        var isSameTimetable = Definition.Timetable.IsSameAs(stored.Definition.Timetable);
        if (!isSameTimetable && Switch is { } seen && seen.Version != stored.Version
            && (HasPastTimes(stored) || stored.Newest is not null))
        {
            // The leader has compared with another timetable. The router repeats the request.
            return new JobAnswer(ErrorCode.ProposalLost);
        }

        var row = new OccurrenceJobs(vnode, Key).Withdraw(stored);
        if (!isSameTimetable)
        {
            row = WithNewTimetable(WithoutDroppedTimes(vnode, row));
        }

        row = row with { Watch = new ScheduleAlerts(vnode, Key).WatchFor(row, Definition) };
        row = row with { Version = vnode.Number, Definition = Definition, RouteRevision = RouteRevision };
        return Store(vnode, stored, row.Replanned(vnode));
    }

    private bool HasPastTimes(ScheduleRow row) => row.Next != default && row.Next <= Time;

    /// <summary>Records the old times before the switch as skipped.</summary>
    private ScheduleRow WithoutDroppedTimes(ApplyContext vnode, ScheduleRow row)
    {
        if (Switch is not { Dropped: var (first, last) } seen || !HasPastTimes(row) || row.Next > last
            || seen.HandledCount <= row.HandledCount)
        {
            return row;
        }

        var reason = row.State == ScheduleState.Paused || row.IsSuspended ? SkipReason.Paused : SkipReason.Updated;
        var skipped =
            new SkippedTimes(reason, seen.HandledCount - row.HandledCount, first > row.Next ? first : row.Next, last);
        vnode.Emit(new ScheduleEvent(ScheduleEventKind.Skipped, vnode.Number, Key) { Skipped = skipped });
        return row.WithSkipped(skipped, row.Cursor);
    }

    /// <summary>The new timetable begins now. If the old one has unhandled times, it begins as early as both agree.
    /// </summary>
    private ScheduleRow WithNewTimetable(ScheduleRow row)
    {
        var since = HasPastTimes(row) ? row.Next - 1 : Time;
        if (Switch?.Since > since)
        {
            since = Switch.Value.Since;
        }

        if (since < row.Cursor.Reached)
        {
            since = row.Cursor.Reached;
        }

        var isSameZone = Definition.Timetable.Zone == row.Definition.Timetable.Zone;

        // The local times of the filled ranges keep the new zone from repeating them. A schedule that runs around the
        // clock would be silent for hours, so it goes on, as it does when the clock is set back.
        var keepsNames = isSameZone || (Switch is not null && Definition.Timetable.ParseCron()?.HasEveryHour != true);
        return row with
        {
            Cursor = isSameZone ? row.Cursor with { Since = since } : new TimetableCursor(since),
            Next = since + 1,
            Settled = keepsNames ? row.Settled : row.Settled.WithoutNames(),
            ZoneChanges = row.ZoneChanges + (isSameZone ? 0 : 1),
        };
    }
}
