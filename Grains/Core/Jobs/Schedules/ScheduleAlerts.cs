using System.Globalization;
using System.IO.Hashing;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The steps by which commands keep the <see cref="SuccessWatch"/> of one schedule, and create its alert. Each
/// returns the row that the caller must store.</summary>
/// <remarks>The schedule wakes at its <see cref="ScheduleRow.Deadline"/>, and the alert is created only then. So a
/// success in time has nothing to take back, and a healthy schedule writes no further job.</remarks>
internal readonly struct ScheduleAlerts(ApplyContext vnode, JobKey schedule)
{
    /// <summary>A recovery is due this long after its alert if that is unfinished, so that it arrives later.</summary>
    private const int AfterAlertMs = 1_000;

    /// <summary>Returns the key of the alert about the awaited time. It depends only on the row, so a restored schedule
    /// finds an alert that was created while the backup ran.</summary>
    public static JobKey KeyOf(JobKey schedule, ScheduleRow row) => KeyOf(schedule, SaltOf(schedule, row));

    /// <summary>Returns the key of the job that reports the end of that alert.</summary>
    public static JobKey KeyOfEnd(JobKey schedule, ScheduleRow row) => KeyOf(schedule, ~SaltOf(schedule, row));

    /// <summary>Begins to wait for the success of a time, if the schedule has an alert.</summary>
    public static ScheduleRow Awaiting(ScheduleRow row, UnixMs nominal, UnixMs due) =>
        row.Definition.Alert is null ? row : row with { Watch = row.Watch.Awaiting(nominal, due) };

    /// <summary>Like <see cref="Awaiting"/>, for missed times. Those that passed during a pause need no success.
    /// </summary>
    public static ScheduleRow AwaitingMissed(ScheduleRow row, SkippedTimes skipped, JobDelay delay)
    {
        var nominal = delay.DueOf(skipped.First) > row.Watch.NotBefore ? skipped.First : skipped.Last;
        return delay.DueOf(nominal) > row.Watch.NotBefore ? Awaiting(row, nominal, delay.DueOf(nominal)) : row;
    }

    /// <summary>The job of a time that passed during a pause gets the full time, counted from the pause's end.
    /// </summary>
    public static ScheduleRow AfterPause(ScheduleRow row) =>
        row.Definition.Alert is not null && row.Missed.Reason == SkipReason.Paused
            ? row with { Watch = row.Watch.WithNotBefore(row.Missed.Until) }
            : row;

    /// <summary>Returns the last success as far as the finished jobs show it.</summary>
    public SuccessWatch FindSuccess(ScheduleRow row) =>
        row.NewestDelivered is { } name && Find(name) is { State: JobState.Delivered } job
            ? default(SuccessWatch).WithSuccess(job.Content.Nominal, job.EndedAt)
            : default;

    /// <summary>Returns the watch for a new definition. A wait goes on if the terms of the alert change.</summary>
    public SuccessWatch WatchFor(ScheduleRow row, ScheduleDefinition next)
    {
        if (next.Alert is null)
        {
            ReportEnd(row);
            return default;
        }

        return row.Definition.Alert is null ? FindSuccess(row).WithNotBefore(vnode.Time) : row.Watch;
    }

    /// <summary>Creates the alert if the deadline has come.</summary>
    public ScheduleRow AlertIfLate(ScheduleRow row)
    {
        if (row.Deadline is not { } deadline || vnode.Time < deadline)
        {
            return row;
        }

        row = row with { Watch = row.Watch with { OverdueSince = deadline } };
        var key = KeyOf(schedule, row);
        if (vnode.Jobs.Find(key) is null)
        {
            var content = Notification.OfAlert(vnode, schedule, row);
            Notification.Write(vnode, key, SaltOf(schedule, row), content, vnode.Time);
            vnode.Emit(new ScheduleEvent(ScheduleEventKind.Alerted, vnode.Number, key) { Nominal = row.Watch.Awaited });
        }

        return row;
    }

    /// <summary>Reports the end of an alert, if the schedule is overdue and has this option. Every command that ends
    /// the overdue state calls this method, so that no alert stays open.</summary>
    public void ReportEnd(ScheduleRow row)
    {
        if (row is not { Watch.IsOverdue: true, Definition.Alert.OnRecovery: true })
        {
            return;
        }

        var key = KeyOfEnd(schedule, row);
        if (vnode.Jobs.Find(key) is not null)
        {
            return;
        }

        var due = vnode.Jobs.Find(KeyOf(schedule, row)) is { IsUnfinished: true } alert
            ? (alert.Due > vnode.Time ? alert.Due : vnode.Time) + AfterAlertMs
            : vnode.Time;
        Notification.Write(vnode, key, ~SaltOf(schedule, row), Notification.OfRecovery(vnode, schedule, row), due);
        vnode.Emit(new ScheduleEvent(ScheduleEventKind.Recovered, vnode.Number, key) { Nominal = row.Watch.Awaited });
    }

    /// <summary>A success can come after the deadline but before the leader's step, and is then reported as late too.
    /// </summary>
    public ScheduleRow OnDelivered(ScheduleRow row, string name, UnixMs nominal) =>
        row.Definition.Alert is null ? row : Succeeded(AlertIfLate(row), name, nominal, vnode.Time);

    /// <summary>A backup reads a schedule before its jobs, so it may contain successes that the row lacks.</summary>
    public ScheduleRow Restored(ScheduleRow row)
    {
        foreach (var name in row.Definition.Alert is null ? [] : row.Open)
        {
            if (Find(name) is { State: JobState.Delivered } job)
            {
                row = Succeeded(row, name, job.Content.Nominal, job.EndedAt);
            }
        }

        return row;
    }

    private static JobKey KeyOf(JobKey schedule, ulong salt) =>
        OccurrenceId.KeyOf(schedule, Notification.NamePrefix + salt.ToString("x16", NumberFormatInfo.InvariantInfo));

    private static ulong SaltOf(JobKey schedule, ScheduleRow row)
    {
        var writer = new ByteWriter();
        writer.I64(row.CreatedAt.Value);
        writer.I64(row.Watch.Awaited.Value);
        writer.I64(row.Watch.AwaitedSince.Value);
        return XxHash3.HashToUInt64(writer.Written, (long)schedule.Hash);
    }

    private ScheduleRow Succeeded(ScheduleRow row, string name, UnixMs nominal, UnixMs at)
    {
        // A time from before a step back would excuse all failures until then.
        if (ScheduleRewind.IsLeftAhead(vnode, row, nominal))
        {
            nominal = row.Cursor.Reached;
        }

        var watch = row.Watch.WithSuccess(nominal, at);
        if (watch.Awaited == default || (nominal < watch.Awaited && !IsCoveringRun(row, name)))
        {
            return row with { Watch = watch };
        }

        ReportEnd(row with { Watch = watch });

        // After a long failure the newer jobs are late too. They get the full time again, or each would alert at once.
        watch = (watch.IsOverdue ? watch.WithNotBefore(at) : watch).Ended();
        var next = FirstOpenAfter(row, watch.Succeeded);
        if (next is not null)
        {
            watch = watch.Awaiting(next.Content.Nominal, next.TriggerTime);
        }

        // The ended wait shows only whether the route has hours. The leader reads them for the new one.
        return row with { Watch = watch.WithHours(row.Watch.Closed, from: row.Watch.Closed.Until) };
    }

    /// <summary>Returns whether a job is a run whose success also counts for a time after its start. That holds if the
    /// schedule is overdue, or if the time had to give way to the run.</summary>
    private bool IsCoveringRun(ScheduleRow row, string name) =>
        !vnode.Rules.AreBefore04
        && OccurrenceId.IsRun(name)
        && (row.Watch.IsOverdue || row.Definition.Overlap != OverlapPolicy.Allow);

    /// <summary>Finds the unfinished job of a later time that is due first. A run is not a time of the timetable, so
    /// its failure causes no alert.</summary>
    private JobRow? FirstOpenAfter(ScheduleRow row, UnixMs nominal)
    {
        var first = default(JobRow);
        foreach (var name in row.Open)
        {
            if (!OccurrenceId.IsRun(name) && Find(name) is { IsUnfinished: true } job && job.Content.Nominal > nominal
                && !ScheduleRewind.IsLeftAhead(vnode, row, job.Content.Nominal)
                && (first is null || job.TriggerTime < first.TriggerTime))
            {
                first = job;
            }
        }

        return first;
    }

    private JobRow? Find(string name) => vnode.Jobs.Find(OccurrenceId.KeyOf(schedule, name));
}
