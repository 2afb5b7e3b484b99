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
    /// <summary>Returns the key of the alert about the awaited time. It depends only on the row, so a restored schedule
    /// finds an alert that was created while the backup ran.</summary>
    public static JobKey KeyOf(JobKey schedule, ScheduleRow row) => OccurrenceId.KeyOf(
        schedule, Notification.NamePrefix + SaltOf(schedule, row).ToString("x16", NumberFormatInfo.InvariantInfo));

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
            Notification.CreateAlert(vnode, key, schedule, row, SaltOf(schedule, row));
            vnode.Emit(new ScheduleEvent(ScheduleEventKind.Alerted, vnode.Number, key) { Nominal = row.Watch.Awaited });
        }

        return row;
    }

    /// <summary>A success can come after the deadline but before the leader's step, and is then reported as late too.
    /// </summary>
    public ScheduleRow OnDelivered(ScheduleRow row, UnixMs nominal) =>
        row.Definition.Alert is null ? row : Succeeded(AlertIfLate(row), nominal, vnode.Time);

    /// <summary>A backup reads a schedule before its jobs, so it may contain successes that the row lacks.</summary>
    public ScheduleRow Restored(ScheduleRow row)
    {
        foreach (var name in row.Definition.Alert is null ? [] : row.Open)
        {
            if (Find(name) is { State: JobState.Delivered } job)
            {
                row = Succeeded(row, job.Content.Nominal, job.EndedAt);
            }
        }

        return row;
    }

    private static ulong SaltOf(JobKey schedule, ScheduleRow row)
    {
        var writer = new ByteWriter();
        writer.I64(row.CreatedAt.Value);
        writer.I64(row.Watch.Awaited.Value);
        writer.I64(row.Watch.AwaitedSince.Value);
        return XxHash3.HashToUInt64(writer.Written, (long)schedule.Hash);
    }

    private ScheduleRow Succeeded(ScheduleRow row, UnixMs nominal, UnixMs at)
    {
        var watch = row.Watch.WithSuccess(nominal, at);
        if (watch.Awaited == default || nominal < watch.Awaited)
        {
            return row with { Watch = watch };
        }

        // After a long failure the newer jobs are late too. They get the full time again, or each would alert at once.
        watch = (watch.IsOverdue ? watch.WithNotBefore(at) : watch).Ended();
        var next = FirstOpenAfter(row, watch.Succeeded);
        return row with { Watch = next is null ? watch : watch.Awaiting(next.Content.Nominal, next.TriggerTime) };
    }

    /// <summary>Finds the unfinished job of a later time that is due first. A run is not a time of the timetable, so
    /// its failure causes no alert.</summary>
    private JobRow? FirstOpenAfter(ScheduleRow row, UnixMs nominal)
    {
        var first = default(JobRow);
        foreach (var name in row.Open)
        {
            if (!OccurrenceId.IsRun(name) && Find(name) is { IsUnfinished: true } job && job.Content.Nominal > nominal
                && (first is null || job.TriggerTime < first.TriggerTime))
            {
                first = job;
            }
        }

        return first;
    }

    private JobRow? Find(string name) => vnode.Jobs.Find(OccurrenceId.KeyOf(schedule, name));
}
