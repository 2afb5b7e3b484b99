using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>One step of a schedule, as the leader's <see cref="SchedulePlanner"/> computed it.</summary>
/// <remarks>The command writes the job and moves the cursor together, so a crash cannot separate them. It is void if
/// the schedule has changed since the leader read it, so of two commands for one nominal time only the first counts.
/// </remarks>
public sealed record AdvanceSchedule : KeyedCommand
{
    /// <summary>When to try again if the zone is unknown, in ms. The next leader may have newer data.</summary>
    private const int UnknownZoneMs = 10_000;

    /// <summary>How often a schedule checks an attempt that began before a step back, in ms. If it fails, the job is
    /// no longer due and does not finish, so nothing else wakes the schedule.</summary>
    private const int AttemptAheadMs = 1_000;

    private const byte RouteDeletedFlag = 1;
    private const byte CutsDelayFlag = 2;
    private const byte ClosedFlag = 4;

    public override JobCommandKind Kind => JobCommandKind.AdvanceSchedule;

    /// <summary>The <see cref="ScheduleRow.Step"/> that the leader saw.</summary>
    public CommandNumber Step { get; init; }

    /// <summary>The occurrence that is due, or will be within the lead; null for none.</summary>
    public Occurrence? Occurrence { get; init; }

    /// <summary>Missed times that get no job. Its count is 0 if there is an occurrence.</summary>
    public OccurrenceRun Skipped { get; init; }

    /// <summary>The first nominal time after the occurrence or the skipped times; 0 if there is none.</summary>
    public UnixMs Next { get; init; }

    public MissedTimes Missed { get; init; }

    /// <inheritdoc cref="ScheduleRow.ZoneEdition"/>
    public ulong ZoneEdition { get; init; }

    /// <summary>Whether the leader's time-zone data lacks the zone, so that nothing was computed.</summary>
    public bool IsZoneUnknown { get; init; }

    /// <summary>Whether the leader knows that the schedule's route has been deleted.</summary>
    public bool IsRouteDeleted { get; init; }

    /// <summary>Whether a job that jitter would delay beyond the timetable's end is due at the end.</summary>
    public bool CutsDelay { get; init; }

    /// <summary>The random part of the job's <c>webhook-id</c>.</summary>
    public ulong Salt { get; init; }

    /// <summary>The closed time of the route, for the schedule's alert.</summary>
    public ClosedTime Closed { get; init; }

    /// <summary>The start of the wait for which <see cref="Closed"/> was computed; 0 if there was none.</summary>
    public UnixMs AwaitedSince { get; init; }

    internal override bool NeedsRetention => false;

    private int Flags => (IsRouteDeleted ? RouteDeletedFlag : 0)
        | (CutsDelay ? CutsDelayFlag : 0)
        | (Closed == default ? 0 : ClosedFlag);

    internal static AdvanceSchedule Read(in CommandHead head, ref ByteReader reader)
    {
        var plan = ReadPlan(head, ref reader);
        var flags = reader.Closed(0, RouteDeletedFlag | CutsDelayFlag | ClosedFlag);
        return plan with
        {
            IsRouteDeleted = (flags & RouteDeletedFlag) != 0,
            CutsDelay = (flags & CutsDelayFlag) != 0,
            Salt = reader.U64(),
            Closed = (flags & ClosedFlag) == 0 ? default : ClosedTime.Read(ref reader),
            AwaitedSince = (flags & ClosedFlag) == 0 ? default : reader.Time(),
        };
    }

    private static AdvanceSchedule ReadPlan(in CommandHead head, ref ByteReader reader) => new()
    {
        Head = head,
        Key = reader.Key(),
        Step = reader.Number(),
        Occurrence = reader.Bool() ? Timetables.Occurrence.Read(ref reader) : null,
        Skipped = Timetable.ReadMs(ref reader) is > 0 and var count
            ? new OccurrenceRun(count, reader.NominalTime(), reader.NominalTime(), TimetableCursor.Read(ref reader))
            : default,
        Next = reader.NominalTime(),
        Missed = MissedTimes.Read(ref reader),
        ZoneEdition = reader.VarU64(),
        IsZoneUnknown = reader.Bool(),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Step.Value);
        writer.Bool(Occurrence is not null);
        Occurrence?.Write(writer);
        writer.VarI64(Skipped.Count);
        if (Skipped.Count > 0)
        {
            writer.VarI64(Skipped.First.Value);
            writer.VarI64(Skipped.Last.Value);
            Skipped.Cursor.Write(writer);
        }

        writer.VarI64(Next.Value);
        Missed.Write(writer);
        writer.VarU64(ZoneEdition);
        writer.Bool(IsZoneUnknown);
        writer.U8((byte)Flags);
        writer.U64(Salt);
        if (Closed != default)
        {
            Closed.Write(writer);
            writer.VarI64(AwaitedSince.Value);
        }
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (vnode.Schedules.Find(Key) is not { } stored || stored.Step != Step)
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        if (Occurrence is { } occurrence && !stored.Cursor.IsBefore(occurrence))
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        var row = new ScheduleAlerts(vnode, Key).AlertIfLate(stored with { Watch = WithClosedTime(stored.Watch) });
        row = row with { Step = vnode.Number, ZoneEdition = ZoneEdition };
        if (!vnode.Rules.AreBefore04)
        {
            row = row with { Settled = row.Settled.WithGapRecorded() };
        }

        var missed = Missed.Reason is SkipReason.Restored or SkipReason.Duplicate ? stored.Missed : Missed;
        var next = stored.State == ScheduleState.Deleted ? null
            : IsZoneUnknown ? Postponed(vnode, row)
            : row.IsSuspended ? row with { Next = Next, WakeAt = default, IsWaiting = false }
            : Advanced(vnode, stored, row with { Missed = missed, IsWaiting = false });
        next = next is null ? null : next with { Watch = next.Watch.WithHours(Closed, from: Time) };
        vnode.Schedules.Put(Key, stored, next);
        if (next?.CreatedCount > stored.CreatedCount)
        {
            CancelReplaced(new OccurrenceJobs(vnode, Key), stored);
        }

        return vnode.Done();
    }

    internal JobDelay DelayOf(ScheduleRow row) =>
        new(row.Definition.DelayMsOf(Key), CutsDelay ? row.Definition.Timetable.End : default);

    private static void CancelReplaced(OccurrenceJobs jobs, ScheduleRow stored)
    {
        foreach (var name in jobs.FindReplaced(stored))
        {
            jobs.Cancel(name, ScheduleEventKind.Replaced);
        }
    }

    /// <summary>A success does not invalidate a step, so another wait may have begun since the leader read the row.
    /// </summary>
    private SuccessWatch WithClosedTime(SuccessWatch watch)
    {
        if (!watch.IsCounting)
        {
            return watch;
        }

        var since = watch.AwaitedSince;
        return watch with { Closed = since == AwaitedSince ? Closed : Closed.ForWait(since, Time) };
    }

    private ScheduleRow Postponed(ApplyContext vnode, ScheduleRow row)
    {
        vnode.Emit(new ScheduleEvent(ScheduleEventKind.ZoneUnknown, vnode.Number, Key));
        return row with { WakeAt = Time + UnknownZoneMs, ZoneEdition = 0 };
    }

    private ScheduleRow Advanced(ApplyContext vnode, ScheduleRow stored, ScheduleRow row)
    {
        var first = Occurrence?.Time ?? (Skipped.Count > 0 ? Skipped.First : Next);
        if (stored.ZoneEdition != 0 && !stored.IsSuspended && stored.ZoneEdition != ZoneEdition && first != stored.Next)
        {
            vnode.Emit(new ScheduleEvent(ScheduleEventKind.Moved, vnode.Number, Key)
            {
                Before = stored.Next,
                Nominal = first,
            });
        }

        row = ScheduleAlerts.AfterPause(row);
        if (Occurrence is { } occurrence)
        {
            return Occur(vnode, row, occurrence);
        }

        if (Skipped.Count == 0)
        {
            return Sleeping(row);
        }

        var skipped = new SkippedTimes(Missed.Reason, Skipped.Count, Skipped.First, Skipped.Last);
        if (skipped.Reason != SkipReason.Duplicate)
        {
            row = ScheduleAlerts.AwaitingMissed(row, skipped, DelayOf(row));
        }

        return Sleeping(Skip(vnode, row, skipped, Skipped.Cursor));
    }

    private ScheduleRow Occur(ApplyContext vnode, ScheduleRow row, Occurrence occurrence)
    {
        var (jobs, definition) = (new OccurrenceJobs(vnode, Key), row.Definition);
        var due = DelayOf(row).DueOf(occurrence.Time);
        var replaced = jobs.FindReplaced(row);
        var overlaps = definition.Overlap != OverlapPolicy.Allow && jobs.IsAnyOpen(row.Open.RemoveRange(replaced));
        if ((overlaps || !replaced.IsEmpty) && Time < due)
        {
            // The earlier job may still finish in time. And a pause could withdraw a job that is created ahead.
            return row with { Next = occurrence.Time, WakeAt = due };
        }

        // During a catch-up on all missed times, each time waits for the previous job instead of being skipped.
        var isCatchUp =
            (due <= Missed.Until || due <= Time - Timetable.EveryMsMin) && definition.Missed == MissedPolicy.All;
        if (overlaps && (definition.Overlap == OverlapPolicy.Wait || isCatchUp))
        {
            row = ScheduleAlerts.Awaiting(row, occurrence.Time, due);
            var wakeAt = jobs.IsAnyAheadAndClaimed(row) ? Time + AttemptAheadMs : default;
            return row with { Next = occurrence.Time, WakeAt = wakeAt, IsWaiting = true };
        }

        // A deleted schedule with this id may have used the same local time in another zone.
        var existing = jobs.Find(row.NameOf(occurrence));
        if (existing is not null && existing.Version < row.Version && existing.Content.Nominal != occurrence.Time
            && existing.CreatedAt <= row.CreatedAt && occurrence.Kind != OccurrenceKind.Utc)
        {
            return row with { ZoneChanges = row.ZoneChanges + 1, Next = occurrence.Time };
        }

        var reason = existing is not null || row.Filled.MayContain(occurrence) ? SkipReason.Duplicate
            : overlaps ? SkipReason.Overlap
            : IsRouteDeleted ? SkipReason.RouteDeleted
            : jobs.LimitOf(row, Terms) != ErrorCode.None ? SkipReason.Limit
            : (SkipReason?)null;
        var after = row.Cursor.After(occurrence);
        if (reason != SkipReason.Duplicate)
        {
            row = ScheduleAlerts.Awaiting(row, occurrence.Time, due);
        }

        return Sleeping(reason is { } why
            ? Skip(vnode, row, new SkippedTimes(why, 1, occurrence.Time, occurrence.Time), after)
            : Created(vnode, jobs.Create(row, row.NameOf(occurrence), occurrence.Time, due, Salt), occurrence));
    }

    private static ScheduleRow Created(ApplyContext vnode, ScheduleRow row, Occurrence occurrence)
    {
        var from = row.Cursor.Reached < occurrence.Time ? row.Cursor.Reached + 1 : occurrence.Time;
        var fills = FilledRange.Of(new TimeRange(from, occurrence.Time), occurrence);
        return row with
        {
            Cursor = row.Cursor.After(occurrence),
            CreatedCount = row.CreatedCount + 1,
            Settled = row.Filled,
            Newest = new NewestOccurrence(row.NameOf(occurrence), vnode.Number, row.Cursor, fills),
        };
    }

    private ScheduleRow Skip(ApplyContext vnode, ScheduleRow row, SkippedTimes skipped, TimetableCursor after)
    {
        vnode.Emit(new ScheduleEvent(ScheduleEventKind.Skipped, vnode.Number, Key) { Skipped = skipped });
        return row.WithSkipped(skipped, after);
    }

    private ScheduleRow Sleeping(ScheduleRow row) => Next == default || row.CountLeft == 0
        ? row with { Next = default, WakeAt = default, ZoneEdition = 0 }
        : row with { Next = Next, WakeAt = DelayOf(row).CreationOf(Next) };
}
