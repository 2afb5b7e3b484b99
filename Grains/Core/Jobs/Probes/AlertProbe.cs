using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs;

/// <summary>Predicts the jobs that <see cref="ScheduleAlerts"/> reads.</summary>
internal sealed class AlertProbe(RowProbe rows, JobProbe jobs)
{
    /// <summary>Returns whether a schedule and its last success can be read without the disk.</summary>
    public bool HasSuccess(JobKey schedule) =>
        !rows.IsActive
        || (rows.TryPeek([RowSpace.Schedules, .. schedule.Bytes], out var value, FollowSuccess)
            && (SuccessOf(schedule, value) is not { } job || jobs.HasJob(job)));

    /// <summary>Probes the rows for the creation of an alert, and for the end of a wait.</summary>
    public void Visit(JobKey schedule, ScheduleRow? row, UnixMs time)
    {
        if (row?.Definition.Alert is null)
        {
            return;
        }

        // A step can reach the deadline if the route has been open for long enough.
        var mayBeLate = row.DeadlineIfOpen <= time;
        var mayEnd = row.Definition.Alert.OnRecovery && (mayBeLate || row.Watch.IsOverdue);
        if (mayBeLate || mayEnd)
        {
            jobs.HasJob(ScheduleAlerts.KeyOf(schedule, row));
        }

        if (mayEnd)
        {
            jobs.HasJob(ScheduleAlerts.KeyOfEnd(schedule, row));
        }

        foreach (var name in row.Open)
        {
            jobs.HasJob(OccurrenceId.KeyOf(schedule, name));
        }
    }

    /// <summary>A delivered job is stored under its id, so one further load is enough.</summary>
    private static byte[]? FollowSuccess(byte[] key, ReadOnlyMemory<byte> value) =>
        SuccessOf(RowKeys.JobOf(key.AsSpan(1)), value) is { } job ? [RowSpace.Jobs, .. job.Bytes] : null;

    private static JobKey? SuccessOf(JobKey schedule, ReadOnlyMemory<byte> value) =>
        ScheduleRow.Decode(value) is { Definition.Alert: null, NewestDelivered: { } name }
            ? OccurrenceId.KeyOf(schedule, name)
            : null;
}
