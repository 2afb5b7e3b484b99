using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Timetables;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Checkers.Schedules;

/// <summary>Follows each schedule through the committed commands. It passes their jobs to the
/// <see cref="JobChecker"/>, whose rules then apply to them.</summary>
public sealed partial class ScheduleChecker(
    JobChecker jobs, RouteHistory routes, ViolationLog violations, ReachCounters reach)
{
    private const long LivenessMs = 30_000;
    private readonly Dictionary<JobKey, ScheduleModel> _schedules = [];
    private readonly HashSet<RequestId> _applied = [];
    private readonly Dictionary<RequestId, JobKey> _effective = [];
    private readonly HashSet<string> _redriven = [];

    /// <summary>Whether the nodes may have different editions of the time-zone data.</summary>
    public bool HasMixedZones { get; set; }

    /// <summary>Returns whether a replica has applied a request.</summary>
    public bool WasApplied(RequestId request) => _applied.Contains(request);

    /// <summary>Counts the schedules of a route in a group.</summary>
    public int CountOf(GroupId group, string route) => _schedules.Values
        .Count(schedule => schedule.Group == group && schedule.Definition.Content.Route.ToString() == route);

    /// <summary>A command was applied for the first time anywhere. Any command may finish a schedule's job.</summary>
    public void Committed(GroupId group, CommandNumber number, JobCommand command, JobAnswer answer, ApplyOutput output)
    {
        if (output.ScheduleEvents.Count == 0 && command is not (ScheduleCommand or AdvanceSchedule))
        {
            return;
        }

        var events = output.ScheduleEvents.FindAll(happened => happened.Command == number);
        var applied = new Applied(command.Kind, number, command.Time, events, output);
        var schedule = command is KeyedCommand keyed ? _schedules.GetValueOrDefault(keyed.Key) : null;
        schedule?.ChangedUs = violations.NowUs;
        applied.Events.ForEach(happened => Removed(schedule, happened, command.Time));
        applied.Events.FindAll(static happened => happened.Kind == ScheduleEventKind.Rewound)
            .ForEach(rewound => Rewound(_schedules[rewound.Key], rewound.Nominal, command.Time));
        if (command is AdvanceSchedule step && answer.IsOk)
        {
            Advanced(schedule, step, applied);
        }
        else if (command is ScheduleCommand asked)
        {
            _applied.Add(asked.RequestId);
            if (schedule is not null && answer.Body is ScheduleView { Row.IsSuspended: false })
            {
                Released(schedule, asked.Time);
            }

            if (answer.IsOk && answer.Version == number)
            {
                Changed(schedule, group, asked, answer, applied);
            }
            else if (asked is PutSchedule && answer is { IsOk: true, Body: ScheduleView view })
            {
                schedule!.RouteRevision = view.Row.RouteRevision;
            }
        }
    }

    /// <summary>A bulk operation gave a schedule's job another due time. A schedule does not follow a redriven job.
    /// </summary>
    public void JobRescheduled(string job, UnixMs due, bool isRedriven)
    {
        if (isRedriven)
        {
            _redriven.Add(job);
        }

        foreach (var known in _schedules.Values.Select(schedule => schedule.Jobs))
        {
            if (known.FindLastIndex(other => other.Key == job) is >= 0 and var index)
            {
                known[index] = known[index] with { Due = due };
            }
        }
    }

    /// <summary>Checks, long after the faults, that no time is left unhandled and no old job is kept.</summary>
    public void CheckEnd(UnixMs now)
    {
        foreach (var schedule in _schedules.Values)
        {
            var isBusy = violations.NowUs - schedule.ChangedUs < LivenessMs * 1_000
                || (schedule.IsSuspended && routes.IsPaused(schedule.Route))
                || (schedule.IsWaiting && schedule.Jobs.Exists(job => IsOpenSince(job.Key, LivenessMs)));
            if (!schedule.IsPaused && !isBusy && schedule.DueOf(schedule.LatestNext()) < now - LivenessMs)
            {
                violations.Add("schedule-stuck", $"{schedule} has not handled {schedule.LatestNext()} at {now}, "
                    + $"waiting: {schedule.IsWaiting}, {schedule.Definition}");
            }

            var keptCount = schedule.Jobs.Count(job => jobs.Keys[job.Key].Row.Status == JobStatus.Delivered);
            if (keptCount > schedule.KeepLastMax)
            {
                violations.Add("schedule-keep", $"{schedule} keeps {keptCount} delivered jobs");
            }
        }
    }

    internal ScheduleModel? Find(JobKey key) => _schedules.GetValueOrDefault(key);

    private bool IsOpen(string job) =>
        jobs.Keys[job].Row.Status is JobStatus.Scheduled or JobStatus.Claimed or JobStatus.Retrying;

    private bool IsOpenSince(string job, long agoMs) =>
        IsOpen(job) || violations.NowUs - jobs.Keys[job].ChangedUs < agoMs * 1_000;

    private void Removed(ScheduleModel? schedule, in ScheduleEvent happened, UnixMs time)
    {
        var job = happened.Key.ToString();
        if (happened.Kind == ScheduleEventKind.Withdrawn)
        {
            reach.Hit(Reach.OccurrenceWithdrawn);
            jobs.OccurrenceCancelled(job, happened.Command, CancelResult.Won);
            jobs.OccurrenceErased(job);
            schedule!.Jobs.RemoveAt(schedule.Jobs.FindLastIndex(known => known.Key == job));
            schedule.LocalJobs.Remove(schedule.LocalJobs.FirstOrDefault(pair => pair.Value == job).Key);
            (schedule.Cursor, schedule.CreatedCount) = (schedule.Before, schedule.CreatedCount - 1);
        }
        else if (happened.Kind == ScheduleEventKind.Cancelled)
        {
            var isImminent = schedule!.Jobs.FindLast(known => known.Key == job).Due <= time + LeadMs;
            if (isImminent && happened.Cancel == CancelResult.Stopped)
            {
                violations.Add("schedule-lost", $"{job} was cancelled a moment before its time, which is now lost");
            }

            jobs.OccurrenceCancelled(job, happened.Command, happened.Cancel);
        }
        else if (happened.Kind == ScheduleEventKind.Replaced)
        {
            reach.Hit(Reach.OccurrenceReplaced);
            if (!schedule!.Definition.ReplacesRetries || jobs.Keys[job].Row.Status == JobStatus.Claimed)
            {
                violations.Add("schedule-lost", $"{job} was replaced during an attempt, or without the option");
            }

            jobs.OccurrenceCancelled(job, happened.Command, happened.Cancel);
        }
        else if (happened.Kind == ScheduleEventKind.Erased && jobs.Keys[job].RemovedAt != happened.Command)
        {
            // A bulk delete first cancels a job, and the schedule erases an old one at once. That removal is known.
            jobs.OccurrenceErased(job);
        }
    }

    private void Changed(
        ScheduleModel? schedule, GroupId group, ScheduleCommand asked, JobAnswer answer, Applied applied)
    {
        // A backfill may stop at a limit, and its repeat goes on from there. The rule schedule-twice covers its jobs.
        if (asked is not BackfillSchedule { Later.IsEmpty: false } && !_effective.TryAdd(asked.RequestId, asked.Key))
        {
            violations.Add("request-id", $"{asked.Kind} of {asked.Key} took effect twice: {asked.RequestId}");
        }

        switch (asked)
        {
            case PutSchedule put:
                schedule ??= _schedules[put.Key] = new ScheduleModel(group, put.Key, put.Definition, put.Time);
                Replaced(schedule, put, ((ScheduleView)answer.Body!).Row, applied);
                break;
            case PauseSchedule or DeleteSchedule:
                (schedule!.IsPaused, schedule.IsWaiting) = (true, false);
                CheckStopped(schedule, asked.Time);
                _schedules.Remove(asked is DeleteSchedule ? asked.Key : default);
                break;
            case ResumeSchedule:
                (schedule!.IsPaused, schedule.ResumedAt) = (false, asked.Time);
                NoteMissed(schedule, asked.Time);
                break;
            default:
                CheckIdle(schedule!, asked);
                reach.Hit(Reach.Backfilled, asked is BackfillSchedule ? 1 : 0);
                applied.Events.FindAll(happened => happened.Kind == ScheduleEventKind.Created)
                    .ForEach(created => Created(schedule!, created, applied, isRun: asked is RunSchedule));
                break;
        }
    }

    /// <summary>A run with <c>if_idle</c> never starts beside the newest job, unless that was redriven.</summary>
    private void CheckIdle(ScheduleModel schedule, ScheduleCommand asked)
    {
        if (asked is RunSchedule { IfIdle: true } && schedule.Jobs is [.., var newest] && IsOpen(newest.Key)
            && !_redriven.Contains(newest.Key) && schedule.Written[^1] == newest.Key
            && !JobChecker.IsTakenBack(newest.Due.Value, asked.Time.Value))
        {
            violations.Add("schedule-overlap", $"a run of {schedule} starts beside {newest.Key}");
        }
    }

    /// <summary>An update loses no unhandled time, and brings back no handled one.</summary>
    private void Replaced(ScheduleModel schedule, PutSchedule put, ScheduleRow row, Applied applied)
    {
        var (since, reached) = (row.Cursor.Since, schedule.Cursor.Reached);
        var isRight = put.Definition.Timetable.IsSameAs(schedule.Definition.Timetable)
            ? row.Cursor == schedule.Cursor
            : since >= reached && (since == reached || since <= put.Time) && (put.Switch is null
                ? since == reached || !(schedule.LatestNext() <= since)
                : IsSwitchRight(schedule, put, since, applied));
        if (!isRight)
        {
            violations.Add("schedule-update", $"{schedule} went from {schedule.Cursor} to {row.Cursor} at {put.Time}");
        }

        var isNewZone = put.Definition.Timetable.Zone != schedule.Definition.Timetable.Zone;
        schedule.HasChangedZone |= isNewZone;
        if (isNewZone && (put.Switch is null || put.Definition.Timetable.Cron.Split(' ') is [_, _, "*", ..]))
        {
            schedule.LocalJobs.Clear();
        }

        (schedule.Definition, schedule.Cursor, schedule.RouteRevision) =
            (put.Definition, row.Cursor, put.RouteRevision);
        schedule.KeepLastMax = Math.Max(schedule.KeepLastMax, put.Definition.KeepLast);
        schedule.ChangedUs = violations.NowUs;
    }

    /// <summary>The old times before the switch are recorded as skipped. From there to the update, both timetables
    /// agree. If they agreed all along, nothing is skipped.</summary>
    private bool IsSwitchRight(ScheduleModel schedule, PutSchedule put, UnixMs since, Applied applied)
    {
        var skippedCount = applied.Events.Sum(happened => happened.Skipped.Count);
        reach.Hit(Reach.OccurrenceDropped, skippedCount);
        var (old, next) = (schedule.Definition.Timetable, put.Definition.Timetable);
        var hasEnded = old.Count > 0 && schedule.CreatedCount >= old.Count;

        // With two editions of the zone data, the steps and the update may disagree about the old times.
        return hasEnded || HasMixedZones || (TimesOf(old, schedule.Cursor, since).Count == skippedCount
            && AgreeAfter(new TimetableCursor(since))
            && (skippedCount == 0 || !AgreeAfter(new TimetableCursor(put.Switch!.Value.Dropped.From - 1))));

        bool AgreeAfter(TimetableCursor cursor) =>
            TimesOf(old, cursor, put.Time).SequenceEqual(TimesOf(next, cursor, put.Time));

        List<UnixMs> TimesOf(Timetable timetable, TimetableCursor cursor, UnixMs until) =>
            [.. schedule.TimesOf(timetable, SimZones.Old, cursor, until)];
    }

    /// <summary>After a pause or a delete, no job that is not due yet may be sent.</summary>
    private void CheckStopped(ScheduleModel schedule, UnixMs time)
    {
        var tracked = schedule.Written.TakeLast(ScheduleRow.OpenMax).ToHashSet();
        foreach (var job in schedule.Jobs.TakeLast(ScheduleRow.OpenMax)
            .Where(job => job.Due > time && tracked.Contains(job.Key) && !_redriven.Contains(job.Key)))
        {
            if (jobs.Keys[job.Key].Row is { Status: JobStatus.Scheduled }
                or { Status: JobStatus.Claimed, Former: JobStatus.Scheduled, IsStopped: false })
            {
                violations.Add("schedule-stopped", $"{job.Key} is due at {job.Due}, after the stop at {time}");
            }
        }
    }

    /// <summary>No name gets two jobs. Nor does a nominal time, unless the editions of the zone data differ.</summary>
    private UnixMs Created(ScheduleModel schedule, in ScheduleEvent created, Applied applied, bool isRun = false)
    {
        var (key, nominal) = (created.Key, created.Nominal);
        var (name, content) = (key.ToString(), schedule.Definition.Content);
        if (!isRun && schedule.Jobs.Exists(job => !job.IsRun && (job.Key == name || job.Nominal == nominal)))
        {
            violations.Add("schedule-twice", $"{name} is the second job for its name or for {nominal}");
        }

        var due = applied.Output.Effects.Find(effect => effect.Key == key && effect.Version == applied.Number).Due;
        if (due < nominal)
        {
            violations.Add("schedule-early", $"{name} is due at {due}, before its nominal time {nominal}");
        }

        schedule.Jobs.Add((name, nominal, due, isRun));
        schedule.Written.Add(name);
        jobs.ClientCommitted(new ClientFact
        {
            Group = schedule.Group,
            Number = applied.Number,
            Request = RequestId.None,
            Key = name,
            Kind = JobActionKind.Create,
            IsOfOperation = applied.Kind == JobCommandKind.BackfillRun,
            Answer = new AnswerFact { IsNew = true, Version = applied.Number, Status = JobStatus.Scheduled },
            TimeMs = applied.Time.Value,
            TriggerMs = due.Value,
            Route = content.Route.ToString(),
            RouteRevision = schedule.RouteRevision,
            ExpireAfterMs = content.ExpireAfterMs,
        });
        return due;
    }

    /// <summary>A command's kind, number, time and events, and the output of its whole entry.</summary>
    private sealed record Applied(
        JobCommandKind Kind, CommandNumber Number, UnixMs Time, List<ScheduleEvent> Events, ApplyOutput Output);
}
