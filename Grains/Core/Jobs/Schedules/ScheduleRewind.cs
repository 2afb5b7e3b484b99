using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>Lets a schedule continue from the corrected time, after all clocks were ahead and have been set back.
/// </summary>
/// <remarks>While the clocks were ahead, the schedule skipped to the wrong time as after an outage, and ran the times
/// that followed. A rewind moves the cursor back, and removes those skips. The times that have run stay in the
/// <see cref="FilledRanges"/>, so they get no second job. See docs/develop/time.md.</remarks>
internal static class ScheduleRewind
{
    /// <summary>Returns whether the row depends on a time that the clock has not reached.</summary>
    public static bool IsNeeded(ScheduleRow row, UnixMs now)
    {
        if (row.State == ScheduleState.Deleted || ClockSteps.IsTakenBack(StartOf(row), now))
        {
            return false;
        }

        // A schedule that waits for its previous job must check again, because that job may no longer be due.
        return row.IsWaiting || MustMoveCursor(row, now) || HasOtherTimeAhead(row, now);
    }

    /// <summary>Returns the earliest time to which the cursor may return: the start of the timetable, the last rewind
    /// or the restore. A clock that shows an earlier time may be wrong, so the schedule waits for this time.</summary>
    public static UnixMs StartOf(ScheduleRow row) => UnixMs.Max(row.Cursor.Since, row.RestoredAt);

    /// <summary>Returns whether a nominal time ran under a wrong clock, and now lies in the future again.</summary>
    public static bool IsLeftAhead(ApplyContext vnode, ScheduleRow row, UnixMs nominal) =>
        !vnode.Rules.AreBefore04 && IsAhead(row, nominal, vnode.Time);

    public static ScheduleRow Apply(ApplyContext vnode, JobKey key, ScheduleRow row)
    {
        var now = vnode.Time;
        var returnedTo = default(UnixMs);
        if (MustMoveCursor(row, now))
        {
            row = WithCursorMovedBack(row, now);
            returnedTo = row.Cursor.Since;
        }

        vnode.Emit(new ScheduleEvent(ScheduleEventKind.Rewound, vnode.Number, key) { Nominal = returnedTo });
        row = row with
        {
            Missed = row.Missed.Until > now ? row.Missed with { Until = now } : row.Missed,
            Watch = row.Definition.Alert is null ? row.Watch : RestartedWatch(row, now),
        };
        return row.Replanned(vnode);
    }

    private static bool IsAhead(ScheduleRow row, UnixMs nominal, UnixMs now) =>
        ClockSteps.IsTakenBack(nominal, UnixMs.Max(now, row.Cursor.Reached));

    /// <summary>The cursor stays if all times between the clock and the cursor have already had their jobs.</summary>
    private static bool MustMoveCursor(ScheduleRow row, UnixMs now) =>
        ClockSteps.IsTakenBack(row.Cursor.Reached, now) && EndOfFilledTimes(row, now) < row.Cursor.Reached;

    /// <summary>Returns the time after which the first nominal time without a job follows.</summary>
    private static UnixMs EndOfFilledTimes(ScheduleRow row, UnixMs now) =>
        row.Filled.FilledThrough(UnixMs.Max(now, StartOf(row)));

    /// <summary>Checks the times of the row apart from its cursor: the wake-up, the missed times and the alert.
    /// </summary>
    private static bool HasOtherTimeAhead(ScheduleRow row, UnixMs now)
    {
        var latest = UnixMs.Max(row.Missed.Until, row.Watch.NotBefore);
        var isWakeLate = row.Next != default && row.WakeAt > UnixMs.Max(now, row.Next + row.Definition.JitterMs);
        return isWakeLate || ClockSteps.IsTakenBack(latest, now) || IsAhead(row, row.Watch.Succeeded, now);
    }

    /// <summary>Moves the cursor back, and removes the skips of the times that it will pass again.</summary>
    /// <remarks>The cursor returns to where the step forward began. So the policy for missed times decides on the times
    /// that have really passed since then.</remarks>
    private static ScheduleRow WithCursorMovedBack(ScheduleRow row, UnixMs now)
    {
        var target = EndOfFilledTimes(row, now);
        var skips = row.Skips;
        var skippedCount = row.SkippedCount;
        while (skips is [.., var last] && IsUndone(last, row, target))
        {
            target = UnixMs.Min(target, last.First - 1);
            skippedCount -= last.Count;
            skips = skips.RemoveAt(skips.Length - 1);
        }

        return row with
        {
            Newest = null,
            Cursor = new TimetableCursor(target),
            Settled = row.Filled with { SkippedThrough = LastLastingSkip(row, target) },
            Next = target + 1,
            IsWaiting = false,
            Skips = skips,
            SkippedCount = Math.Max(0, skippedCount),
        };
    }

    /// <summary>Skips after the target are undone. Those that span it are undone only if the step caused them, and if
    /// they belong to the present timetable: the cursor must not apply that timetable to earlier times.</summary>
    private static bool IsUndone(SkippedTimes skipped, ScheduleRow row, UnixMs target)
    {
        var isFromStep = MayBeFromStep(skipped) && skipped.First > row.Cursor.Since;
        return skipped.Last > target && (skipped.First > target || isFromStep);
    }

    /// <summary>A step forward skips times as an outage, or as duplicates if the schedule was rewound before.</summary>
    private static bool MayBeFromStep(SkippedTimes skipped) =>
        skipped.Reason is SkipReason.Outage or SkipReason.Duplicate;

    /// <summary>Returns the latest time that must stay skipped if the step back was the error, and is corrected.
    /// </summary>
    /// <remarks>That correction looks like an outage, so the policy repeats the skips of outages by itself.</remarks>
    private static UnixMs LastLastingSkip(ScheduleRow row, UnixMs target)
    {
        var last = Array.FindLast([.. row.Skips], static (SkippedTimes run) => !MayBeFromStep(run)).Last;
        return UnixMs.Max(row.Settled.SkippedThrough, last > target ? last : default);
    }

    /// <summary>The alert's wait counts from now. An overdue schedule stays overdue until its next success.</summary>
    private static SuccessWatch RestartedWatch(ScheduleRow row, UnixMs now)
    {
        var watch = row.Watch with { NotBefore = now };
        var reached = row.Cursor.Reached;
        if (watch.Succeeded > now)
        {
            watch = watch with { Succeeded = UnixMs.Min(watch.Succeeded, reached) };
        }

        if (watch.IsOverdue)
        {
            return watch.Awaited > now ? watch with { Awaited = UnixMs.Min(watch.Awaited, reached) } : watch;
        }

        return watch.AwaitedSince > now ? watch.Ended() : watch;
    }
}
