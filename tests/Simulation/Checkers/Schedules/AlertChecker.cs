using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Checkers.Jobs;

namespace TimeMachine.Simulation.Checkers.Schedules;

/// <summary>Derives from the times and deliveries of each schedule when an alert must come. The rules are
/// <c>alert-false</c>, <c>alert-twice</c>, <c>alert-missing</c>, <c>alert-content</c> and <c>alert-end</c>. It sees
/// every command after the <see cref="ScheduleChecker"/>.</summary>
public sealed class AlertChecker(JobChecker jobs, ViolationLog violations, ReachCounters reach)
{
    private const long LivenessMs = 30_000;
    private const int OpenMax = 8;
    private readonly Dictionary<JobKey, AlertModel> _models = [];

    /// <summary>A job may outlive its schedule, and then counts for the next one with that id.</summary>
    private readonly Dictionary<JobKey, (JobKey Schedule, UnixMs Nominal)> _origins = [];
    private readonly HashSet<(JobKey Job, CommandNumber Version)> _delivered = [];
    private readonly HashSet<(JobKey Schedule, UnixMs Nominal, UnixMs At)> _successes = [];

    /// <summary>A command was applied for the first time anywhere.</summary>
    public void Committed(GroupId group, CommandNumber number, JobCommand command, ApplyOutput output)
    {
        var answer = output.Answers[number.Position].Answer;
        var events = output.ScheduleEvents.FindAll(happened => happened.Command == number);
        events.FindAll(static happened => happened.Kind == ScheduleEventKind.Rewound)
            .ForEach(rewound => _models[rewound.Key].Rewind(command.Time));
        var success = SuccessOf(command, answer);
        var model = _models.GetValueOrDefault(success?.Schedule ?? (command as KeyedCommand)?.Key ?? default);
        var alerts = events.FindAll(happened => happened.Kind == ScheduleEventKind.Alerted);
        foreach (var alert in alerts)
        {
            var job = output.Effects.Find(effect => effect.Key == alert.Key && effect.Version == number);
            Alerted(model, alert, job, command.Time);
            jobs.Notified(group, job, sharesCommand: true);
        }

        var isStep = command is AdvanceSchedule && answer.IsOk;
        model?.HasHours |= command is AdvanceSchedule timed && timed.Closed != default;
        if ((isStep || success is not null) && model is { HasHours: false } && model.Deadline <= command.Time)
        {
            PassedWithoutAlert(model, command.Time);
        }

        var overdue = model is { HasAlerted: true } ? new Overdue(model, model.Terms!, model.Owed) : null;
        foreach (var known in _models.Values)
        {
            known.Open.RemoveAll(job => !IsOpen(job));
        }

        if (model is not null)
        {
            events.ForEach(happened => Follow(model, happened));
        }

        if (success is { } delivered && model?.Terms is not null)
        {
            var isRun = ((KeyedCommand)command).Key.Id.Contains("@run-", StringComparison.Ordinal);
            var coversWait = isRun
                && (model.HasAlerted || model.Schedule.Definition.Overlap != OverlapPolicy.Allow);
            Succeeded(model, delivered.Nominal, command.Time, coversWait);
        }
        else if (isStep && model is { Schedule: { IsPaused: false, IsSuspended: false } })
        {
            Advanced(model, (AdvanceSchedule)command, events);
        }
        else if (command is ScheduleCommand asked && answer.IsOk)
        {
            Asked(asked, answer.Version == number, (answer.Body as ScheduleView)?.Row);
        }

        var ends = events.FindAll(happened => happened.Kind == ScheduleEventKind.Recovered)
            .ConvertAll(end => output.Effects.Find(effect => effect.Key == end.Key && effect.Version == number));
        CheckEnds(overdue, ends);
        ends.ForEach(end => jobs.Notified(group, end, sharesCommand: true));
    }

    /// <summary>Checks, long after the faults, that no deadline has passed without its alert.</summary>
    public void CheckEnd(UnixMs now)
    {
        foreach (var model in _models.Values.Where(model => !model.HasHours && model.Deadline < now - LivenessMs
            && violations.NowUs - model.Schedule.ChangedUs >= LivenessMs * 1_000))
        {
            violations.Add("alert-missing", $"{model.Schedule} still owes {model.Owed} at {now}");
        }
    }

    private bool IsOpen(string job) =>
        jobs.Keys[job].Row.Status is JobStatus.Scheduled or JobStatus.Claimed or JobStatus.Retrying;

    private (JobKey Schedule, UnixMs Nominal)? SuccessOf(JobCommand command, in JobAnswer answer)
    {
        if (command is not RecordOutcome outcome || answer is not { IsOk: true, State: JobState.Delivered }
            || !_origins.TryGetValue(outcome.Key, out var origin) || !_delivered.Add((outcome.Key, outcome.Version)))
        {
            return null;
        }

        _successes.Add((origin.Schedule, origin.Nominal, command.Time));
        return origin;
    }

    private void Alerted(AlertModel? model, in ScheduleEvent alert, in JobEffect job, UnixMs time)
    {
        reach.Hit(Reach.Alerted);
        if (model is { HasAlerted: true })
        {
            violations.Add("alert-twice", $"{alert.Key} is the second alert since {model.Owed}");
        }
        else if (model is null || !(model.Deadline <= time))
        {
            violations.Add("alert-false", $"{alert.Key} comes at {time}, and the deadline is {model?.Deadline}");
        }
        else if (job.Route != model.Terms!.Route || job.Due != time || alert.Nominal != model.Owed?.Nominal)
        {
            violations.Add("alert-content", $"{job} for {alert.Nominal} should report {model.Owed} to {model.Terms}");
        }

        model?.HasAlerted = true;
        model?.Reported = model.Owed;
    }

    /// <summary>A pause withdraws a late job, and its time is owed again afterwards. It needs no second alert.
    /// </summary>
    private void PassedWithoutAlert(AlertModel model, UnixMs time)
    {
        model.HasAlerted = model.Owed == model.Reported;
        if (!model.HasAlerted)
        {
            violations.Add("alert-missing", $"{model.Schedule} owes {model.Owed} at {time}");
        }
    }

    /// <summary>The command that ends the overdue state reports that once, if the alert asks for it.</summary>
    private void CheckEnds(Overdue? before, List<JobEffect> ends)
    {
        var hasEnded = before is not null
            && !(before.Model.HasAlerted && _models.ContainsKey(before.Model.Schedule.Key));
        if (!hasEnded || !before!.Terms.OnRecovery)
        {
            ends.ForEach(end => violations.Add("alert-end", $"{end.Key} reports an end that is not due"));
            return;
        }

        var isRepeat = ends.Count == 0 && before.Model.Ended == before.Wait;
        if (!isRepeat && (ends is not [var only] || only.Route != before.Terms.Route))
        {
            violations.Add("alert-end", $"{before.Model.Schedule} reports the end of {before.Wait} {ends.Count} times");
        }

        reach.Hit(Reach.AlertEnded);
        before.Model.Ended = before.Wait;
    }

    private void Follow(AlertModel model, in ScheduleEvent happened)
    {
        if (happened.Kind == ScheduleEventKind.Created)
        {
            _origins[happened.Key] = (model.Schedule.Key, happened.Nominal);
            model.Open.Add(happened.Key.ToString());
            model.Open.RemoveRange(0, Math.Max(0, model.Open.Count - OpenMax));
        }
        else if (happened.Kind == ScheduleEventKind.Withdrawn && !model.HasAlerted
            && model.Owed?.Nominal == _origins[happened.Key].Nominal)
        {
            model.Forgive();
        }
    }

    private void Succeeded(AlertModel model, UnixMs nominal, UnixMs time, bool coversWait)
    {
        nominal = IsLeftAhead(model, nominal, time) ? model.Schedule.Cursor.Reached : nominal;
        model.Success = nominal >= model.Success.Nominal ? (nominal, time) : model.Success;
        if (model.Owed is not { } owed || (nominal < owed.Nominal && !coversWait))
        {
            return;
        }

        reach.Hit(model.HasAlerted ? Reach.SuccessAfterAlert : Reach.SuccessInTime);
        model.Refresh(model.HasAlerted ? time : default);
        model.Forgive();
        var open = model.Open.Select(key => model.Schedule.Jobs.FindLast(job => job.Key == key));
        var awaited = open.Where(job => !job.IsRun && !IsLeftAhead(model, job.Nominal, time));
        foreach (var job in awaited.OrderBy(job => job.Due))
        {
            model.Owe(job.Nominal, job.Due);
        }
    }

    private void Advanced(AlertModel model, AdvanceSchedule step, List<ScheduleEvent> events)
    {
        var schedule = model.Schedule;
        model.Refresh(step.Missed.Reason == SkipReason.Paused ? step.Missed.Until : default);
        var skipped = events.Find(happened => happened.Kind == ScheduleEventKind.Skipped).Skipped;
        if (step.Occurrence is { Time: var nominal })
        {
            var isOwed = events.Exists(happened => happened.Kind == ScheduleEventKind.Created)
                || (skipped.Count > 0 && skipped.Reason != SkipReason.Duplicate)
                || (schedule.IsWaiting && schedule.Definition.Overlap != OverlapPolicy.Allow && HasOpenJob(schedule));
            if (isOwed)
            {
                model.Owe(nominal, schedule.DueOf(nominal)!.Value);
            }
        }
        else if (skipped.Count > 0 && skipped.Reason is not (SkipReason.Paused or SkipReason.Duplicate))
        {
            UnixMs[] ends = [skipped.First, skipped.Last];
            foreach (var missed in ends.Where(time => schedule.DueOf(time) > model.FreshAt))
            {
                model.Owe(missed, schedule.DueOf(missed)!.Value);
            }
        }
    }

    private static bool IsLeftAhead(AlertModel model, UnixMs nominal, UnixMs time) =>
        JobChecker.IsTakenBack(nominal.Value, Math.Max(time.Value, model.Schedule.Cursor.Reached.Value));

    private bool HasOpenJob(ScheduleModel schedule) => schedule.Jobs.Exists(job => IsOpen(job.Key));

    private void Asked(ScheduleCommand asked, bool hasChanged, ScheduleRow? row)
    {
        if (jobs.Schedules.Find(asked.Key) is not { } schedule)
        {
            _models.Remove(asked.Key);
            return;
        }

        _models.TryAdd(asked.Key, new AlertModel(schedule));
        var model = _models[asked.Key];
        if (hasChanged && asked is PauseSchedule)
        {
            model.Forgive();
        }
        else if (hasChanged && asked is PutSchedule put)
        {
            Replaced(model, put, row!);
        }

        if (row is not null && (row.Watch.IsOverdue != model.HasAlerted || row.Watch.SucceededAt != model.Success.At))
        {
            violations.Add("alert-content", $"{schedule} shows {row.Watch}, but owes {model.Owed} "
                + $"after the success {model.Success}. Alerted: {model.HasAlerted}");
        }
    }

    /// <summary>A new alert learns the last success from the jobs that are kept. It may know none, but no false one.
    /// </summary>
    private void Replaced(AlertModel model, PutSchedule put, ScheduleRow row)
    {
        if (model.Terms is null || put.Definition.Alert is null)
        {
            model.Reset(put.Time);
            var isTrue = _successes.Contains((put.Key, row.Watch.Succeeded, row.Watch.SucceededAt));
            model.Success = isTrue ? (row.Watch.Succeeded, row.Watch.SucceededAt) : default;
        }

        model.Terms = put.Definition.Alert;
    }

    /// <summary>An overdue schedule, as it was before a command.</summary>
    private sealed record Overdue(AlertModel Model, AlertTerms Terms, (UnixMs Nominal, UnixMs From)? Wait);
}
