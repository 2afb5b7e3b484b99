using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Checkers.Schedules;

/// <content>The leader's steps: each time gets one job, or is skipped for a reason that the policies allow.</content>
public sealed partial class ScheduleChecker
{
    private const long OutageMs = 60_000;
    private const long LeadMs = 250;

    private static void NoteMissed(ScheduleModel schedule, UnixMs until) =>
        schedule.MissedUntil = until > schedule.MissedUntil ? until : schedule.MissedUntil;

    private void Advanced(ScheduleModel? schedule, AdvanceSchedule step, Applied applied)
    {
        var created = applied.Events.Find(happened => happened.Kind == ScheduleEventKind.Created);
        var skipped = applied.Events.Find(happened => happened.Kind == ScheduleEventKind.Skipped).Skipped;
        var replaced = applied.Events.Find(happened => happened.Kind == ScheduleEventKind.Replaced);
        if (replaced.Kind != 0 && created.Kind == 0)
        {
            violations.Add("schedule-lost", $"{replaced.Key} was replaced, but no newer job was created");
        }

        if (schedule is null or { IsPaused: true })
        {
            if (created.Kind != 0 || skipped.Count > 0)
            {
                violations.Add("schedule-stopped", $"{step.Key} goes on after its pause or delete");
            }

            // The last trace of a deleted schedule is gone, and with it the memory of its requests.
            _effective.Where(pair => pair.Value == step.Key).ToList().ForEach(pair => _effective.Remove(pair.Key));
            return;
        }

        if (step.ZoneEdition == ScheduleRow.SuspendedEdition)
        {
            Held(schedule);
            return;
        }

        Released(schedule, step.Time);
        schedule.CutsDelay = step.CutsDelay;
        reach.Hit(Reach.OccurrenceMoved, applied.Events.Count(happened => happened.Kind == ScheduleEventKind.Moved));
        var zones = step.ZoneEdition == SimZones.New.Edition ? SimZones.New : SimZones.Old;
        schedule.OnlyZones = !schedule.HasStepped || schedule.OnlyZones == zones ? zones : null;
        schedule.HasStepped = true;
        var timeline = schedule.TimelineIn(zones);
        var next = timeline.Next(schedule.Cursor);
        CheckMissed(schedule, step, schedule.DueOf(next?.Time));
        if (created.Kind != 0)
        {
            Occurred(schedule, step, timeline, created, applied);
        }
        else if (skipped.Count > 0)
        {
            Skipped(schedule, step, timeline, skipped);
        }

        schedule.IsWaiting = created.Kind == 0 && skipped.Count == 0
            && schedule.DueOf(step.Occurrence?.Time) <= step.Time;
        reach.Hit(Reach.OccurrenceWaited, schedule.IsWaiting ? 1 : 0);
    }

    /// <summary>A cursor returns only from the future, and never to before its start. The rule <c>schedule-twice</c>
    /// judges the times that it passes again.</summary>
    private void Rewound(ScheduleModel schedule, UnixMs since, UnixMs time)
    {
        Released(schedule, time);
        schedule.ChangedUs = violations.NowUs;
        schedule.ResumedAt = schedule.ResumedAt < time ? schedule.ResumedAt : time;
        if (since == default)
        {
            return;
        }

        if (!JobChecker.IsTakenBack(schedule.Cursor.Reached.Value, time.Value) || since >= schedule.Cursor.Reached
            || since < schedule.Cursor.Since)
        {
            violations.Add("schedule-update", $"{schedule} returns from {schedule.Cursor} to {since} at {time}");
        }

        schedule.SkippedThrough = schedule.LastSkipped;
        schedule.Cursor = new TimetableCursor(since);
        schedule.IsWaiting = false;
    }

    private void Held(ScheduleModel schedule)
    {
        reach.Hit(Reach.ScheduleHeld);
        (schedule.IsSuspended, schedule.IsWaiting) = (true, false);
        if (!schedule.Definition.PausesWithRoute || !routes.MayBePaused(schedule.Route))
        {
            violations.Add("schedule-held", $"{schedule} has no reason to wait for its route");
        }
    }

    /// <summary>The end of a hold is like a resume.</summary>
    private static void Released(ScheduleModel schedule, UnixMs time)
    {
        if (schedule.IsSuspended)
        {
            (schedule.IsSuspended, schedule.ResumedAt) = (false, time);
            NoteMissed(schedule, time);
        }
    }

    /// <summary>Times count as missed after a pause, an outage or a wait, and only then.</summary>
    private void CheckMissed(ScheduleModel schedule, AdvanceSchedule step, UnixMs? due)
    {
        if (step.Occurrence is null && step.Skipped.Count == 0)
        {
            return;
        }

        if (step.Missed.Reason == SkipReason.Duplicate)
        {
            if (step.Missed.Until > schedule.DueOf(schedule.SkippedThrough) || step.Missed.Until > step.Time)
            {
                violations.Add("schedule-missed", $"{schedule} has not handled the times until {step.Missed.Until}");
            }

            return;
        }

        var isOutage = due < step.Time - OutageMs;
        NoteMissed(schedule, isOutage || schedule.IsWaiting ? step.Time : default);
        var resumedAt = schedule.ResumedAt < step.Time ? schedule.ResumedAt : step.Time;
        var until = step.Missed.Until;
        if (until > schedule.MissedUntil || until < resumedAt || (isOutage && until < step.Time - OutageMs))
        {
            violations.Add("schedule-missed", $"{schedule} counts times until {until} as missed at {step.Time}");
        }

        schedule.ResumedAt = default;
    }

    /// <summary>Moves the model past a time, which must be the one that a preview shows.</summary>
    private Occurrence Pass(ScheduleModel schedule, Timeline timeline, UnixMs? nominal)
    {
        var next = timeline.Next(schedule.Cursor);
        var previewed = schedule.OnlyZones is null ? next : timeline.Next(new TimetableCursor(schedule.Cursor.Reached));
        if (next is not { } occurrence || previewed != next || (nominal ?? occurrence.Time) != occurrence.Time)
        {
            violations.Add("schedule-preview", $"{schedule} handles {nominal}, but {next} is next: {previewed}");
            return default;
        }

        reach.Hit(Reach.OccurrenceRepeated, occurrence.Kind == OccurrenceKind.Repeated ? 1 : 0);
        schedule.Cursor = schedule.Cursor.After(occurrence);
        return occurrence;
    }

    private void Occurred(
        ScheduleModel schedule, AdvanceSchedule step, Timeline timeline, in ScheduleEvent created, Applied applied)
    {
        var definition = schedule.Definition;
        if (definition.Overlap != OverlapPolicy.Allow && schedule.Jobs is [.., var last] && IsOpen(last.Key)
            && !_redriven.Contains(last.Key) && !JobChecker.IsTakenBack(last.Due.Value, step.Time.Value))
        {
            violations.Add("schedule-overlap", $"{created.Key} is created while {last.Key} is unfinished");
        }

        if (++schedule.CreatedCount > definition.Timetable.Count && definition.Timetable.Count > 0)
        {
            violations.Add("schedule-count", $"{schedule} has created {schedule.CreatedCount} jobs");
        }

        schedule.Before = schedule.Cursor;
        CheckLocalTime(schedule, Pass(schedule, timeline, created.Nominal), created.Key.ToString());
        var due = Created(schedule, created, applied);
        reach.Hit(Reach.OccurrenceAtEnd, due == definition.Timetable.End ? 1 : 0);
        if (due > step.Time + LeadMs || due != schedule.DueOf(created.Nominal))
        {
            violations.Add("schedule-early", $"{created.Key} is created at {step.Time}, and is due at {due}");
        }

        var isWanted = due > step.Missed.Until || PolicyOf(schedule, step) switch
        {
            MissedPolicy.All => due >= step.Missed.Until - definition.MissedWindowMs,
            MissedPolicy.Latest => !(schedule.DueOf(timeline.Next(schedule.Cursor)?.Time) <= step.Missed.Until),
            _ => false,
        };
        reach.Hit(Reach.OccurrenceCaughtUp, due <= step.Missed.Until ? 1 : 0);
        if (!isWanted)
        {
            violations.Add("schedule-missed", $"{created.Key} was missed, and the policy is {definition.Missed}");
        }
    }

    private void CheckLocalTime(ScheduleModel schedule, Occurrence occurrence, string job)
    {
        if (occurrence.Kind == OccurrenceKind.Local && !schedule.LocalJobs.TryAdd(occurrence.Local, job))
        {
            violations.Add("schedule-twice", $"{job} has the local time of {schedule.LocalJobs[occurrence.Local]}");
        }

        if (schedule.Definition.Timetable.Calendar is { } calendar)
        {
            reach.Hit(Reach.OccurrenceOfCalendar);
            if ((occurrence.Local.Value - calendar.Anchor.Value) % LocalMs.MsPerDay != 0)
            {
                violations.Add("schedule-calendar", $"{job} is not a time of {calendar}");
            }
        }
    }

    private void Skipped(ScheduleModel schedule, AdvanceSchedule step, Timeline timeline, SkippedTimes skipped)
    {
        reach.Hit(Reach.OccurrenceSkipped, skipped.Count);
        var last = default(Occurrence);
        var countBefore = violations.Count;
        for (var i = 0L; i < skipped.Count && violations.Count == countBefore; i++)
        {
            last = Pass(schedule, timeline, i == skipped.Count - 1 ? skipped.Last : i == 0 ? skipped.First : null);
        }

        if (skipped.Reason is not (SkipReason.Outage or SkipReason.Duplicate))
        {
            schedule.LastSkipped = UnixMs.Max(schedule.LastSkipped, skipped.Last);
        }

        var (due, definition) = (schedule.DueOf(skipped.Last), schedule.Definition);
        var isAllowed = step.Occurrence is null
            ? due <= step.Missed.Until && PolicyOf(schedule, step) switch
            {
                MissedPolicy.All => due < step.Missed.Until - definition.MissedWindowMs,
                MissedPolicy.Latest => schedule.DueOf(timeline.Next(schedule.Cursor)?.Time) <= step.Missed.Until,
                _ => true,
            }
            : skipped.Reason switch
            {
                SkipReason.Overlap => definition.Overlap == OverlapPolicy.Skip && due <= step.Time
                    && schedule.Jobs.Exists(job => IsOpen(job.Key)),
                SkipReason.RouteDeleted => routes.MayBeGone(definition.Content.Route.ToString()),
                SkipReason.Duplicate => HasHadJob(schedule, last),
                _ => false,
            };
        if (!isAllowed)
        {
            violations.Add("schedule-skipped", $"{schedule} has no reason to skip {skipped} at {step.Time}");
        }
    }

    /// <summary>A filled range may also cover a time that an update or new zone data has put there later.</summary>
    private bool HasHadJob(ScheduleModel schedule, Occurrence occurrence) =>
        schedule.Jobs.Exists(job => !job.IsRun && job.Nominal >= occurrence.Time)
        || ((schedule.OnlyZones != SimZones.Old || schedule.HasChangedZone) && schedule.Jobs.Count > 0)
        || jobs.Keys.Values.Any(job => job.Row.Status != JobStatus.Absent
            && job.Key.Contains(OccurrenceId.Of(schedule.Key.Id, occurrence.Name), StringComparison.Ordinal));

    private static MissedPolicy PolicyOf(ScheduleModel schedule, AdvanceSchedule step) =>
        (step.Missed.Reason, schedule.Definition.Missed) switch
        {
            (SkipReason.Duplicate, _) => MissedPolicy.None,
            (SkipReason.Overlap, MissedPolicy.None) => MissedPolicy.Latest,
            (_, var chosen) => chosen,
        };
}
