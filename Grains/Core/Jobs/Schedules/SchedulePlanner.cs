using System.IO.Hashing;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>Computes the next step of a schedule on the leader. Only the leader reads time-zone data. Replicas compare
/// and store its results, so they agree even if their data differs.</summary>
public sealed class SchedulePlanner(ITimeZones zones)
{
    /// <summary>A schedule that is later than this has had an outage, in ms. With less lateness, as after a change of
    /// leader, every time gets its job.</summary>
    public const int OutageMs = 60_000;

    /// <summary>Bounds the work for one command. A step usually skips a day.</summary>
    private const int SkipStepsMax = 32;

    /// <summary>Identifies the time-zone data in rows; never 0.</summary>
    public ulong Edition { get; } = XxHash32.HashToUInt32(System.Text.Encoding.UTF8.GetBytes(zones.Version)) + 1UL;

    /// <summary>Returns a command that creates one job, skips times, or only says when to look again.</summary>
    public AdvanceSchedule Plan(JobKey key, ScheduleRow row, UnixMs now, bool isRoutePaused = false)
    {
        var timetable = row.Definition.Timetable;
        var plan = new AdvanceSchedule
        {
            Key = key,
            Time = now,
            Step = row.Step,
            ZoneEdition = timetable.Zone == UtcOnly.Id ? 0 : Edition,
            Missed = row.IsSuspended ? new MissedTimes(now, SkipReason.Paused) : row.Missed,
            CutsDelay = !HasSleptPastEnd(key, row),
        };
        if (row.State == ScheduleState.Deleted || row.CountLeft == 0)
        {
            return plan;
        }

        if (Timeline.Of(timetable, zones, row.CreatedAt) is not { } timeline)
        {
            return plan with { IsZoneUnknown = true };
        }

        var delay = plan.DelayOf(row);
        var found = timeline.Next(row.Cursor);
        if (found is not { } next || delay.CreationOf(next.Time) > now || (row.IsSuspended && !isRoutePaused))
        {
            return plan with { Next = found?.Time ?? default };
        }

        if (isRoutePaused && row.Definition.PausesWithRoute)
        {
            return plan with { Next = next.Time, ZoneEdition = ScheduleRow.SuspendedEdition };
        }

        plan = plan with { Missed = MissedOf(row, delay, next.Time, now) };
        var skipped = Skipped(row, timeline, plan.Missed, delay);
        if (skipped.First <= row.Watch.Succeeded && row.Watch.Succeeded < skipped.Last)
        {
            // A step awaits the success of its first time, so the times after a successful run need their own step.
            skipped = timeline.RunUntil(row.Cursor, row.Watch.Succeeded, SkipStepsMax);
        }

        return skipped.Count > 0
            ? plan with { Skipped = skipped, Next = timeline.Next(skipped.Cursor)?.Time ?? default }
            : plan with { Occurrence = next, Next = timeline.Next(row.Cursor.After(next))?.Time ?? default };
    }

    /// <summary>Predicts the row after the leader has skipped the missed times, for a limited number of steps. Without
    /// this, the response to a resume would show missed times as the next ones.</summary>
    public ScheduleRow AfterSkips(JobKey key, ScheduleRow row)
    {
        const int StepsMax = 16;
        var until = UnixMs.Max(row.Missed.Until, row.RunElsewhereUntil);
        for (var step = 0; step < StepsMax && row.State == ScheduleState.Active && row.Next <= until
            && Plan(key, row, until) is { Skipped: { Count: > 0 } run } plan; step++)
        {
            row = row.WithSkipped(new SkippedTimes(plan.Missed.Reason, run.Count, run.First, run.Last), run.Cursor);
        }

        return row;
    }

    /// <summary>An older release has planned this job for after the end. Cut now, it would count as missed.</summary>
    private static bool HasSleptPastEnd(JobKey key, ScheduleRow row) =>
        row.Definition.Timetable.End is var end && end != default && row.WakeAt > end
        && row.WakeAt == new JobDelay(row.Definition.DelayMsOf(key), End: default).CreationOf(row.Next);

    /// <summary>Returns up to when times count as missed, and why. After an outage, that is now. Otherwise the last
    /// minute would count as merely late, and would get its jobs even under <see cref="MissedPolicy.None"/>.</summary>
    private static MissedTimes MissedOf(ScheduleRow row, JobDelay delay, UnixMs nominal, UnixMs now)
    {
        var due = delay.DueOf(nominal);
        if (due <= row.RunElsewhereUntil)
        {
            return new MissedTimes(row.RestoredAt, SkipReason.Restored);
        }

        var handledUntil = delay.DueOf(row.Settled.SkippedThrough);
        if (nominal <= row.Settled.SkippedThrough && handledUntil <= now && ClockSteps.IsTakenBack(now, due))
        {
            // The clock is back where it was before its step, so these times have been handled once.
            return new MissedTimes(handledUntil, SkipReason.Duplicate);
        }

        if (row.IsWaiting)
        {
            return new MissedTimes(now, SkipReason.Overlap);
        }

        var isOutage = due < now - OutageMs && row.Missed.Until < now - OutageMs;
        return isOutage
            ? new MissedTimes(now, due <= row.Missed.Until ? row.Missed.Reason : SkipReason.Outage)
            : row.Missed;
    }

    /// <summary>Returns the next run of missed times that get no job.</summary>
    private static OccurrenceRun Skipped(ScheduleRow row, Timeline timeline, MissedTimes missed, JobDelay delay)
    {
        var policy = (missed.Reason, row.Definition.Missed) switch
        {
            (SkipReason.Restored or SkipReason.Duplicate, _) => MissedPolicy.None,
            (SkipReason.Overlap, MissedPolicy.None) => MissedPolicy.Latest,
            (_, var chosen) => chosen,
        };
        if (policy == MissedPolicy.All)
        {
            var beforeWindow = delay.LastDueBy(missed.Until - row.Definition.MissedWindowMs - 1);
            return timeline.RunUntil(row.Cursor, beforeWindow, SkipStepsMax);
        }

        var until = delay.LastDueBy(missed.Until);
        var run = timeline.RunUntil(row.Cursor, until, SkipStepsMax);
        var hasLatest = policy == MissedPolicy.Latest && run.Count > 0 && !(timeline.Next(run.Cursor)?.Time <= until);
        return hasLatest ? timeline.RunUntil(row.Cursor, run.Last - 1, SkipStepsMax) : run;
    }
}
