using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs;

/// <summary>Predicts the rows that reads and commands need, and passes them to the <see cref="RowProbe"/>. A wrong
/// prediction costs only time: the node's thread then reads the disk itself.</summary>
internal sealed class JobProbe(JobTable jobs)
{
    /// <summary>A reader of many jobs fetches about this much at a time.</summary>
    private const int AheadBytes = 512 * 1024;

    /// <summary>A schedule may have many open jobs, but its commands usually read only the first ones.</summary>
    private const int OpenJobsMax = 4;

    private readonly ByteWriter _key = new();

    /// <summary>How many jobs a list or a search fetches at a time.</summary>
    public int AheadCount => (int)Math.Clamp(AheadBytes / (1 + jobs.UsualRowBytes), 2, 32);

    public LaneProbe Lanes => field ??= new LaneProbe(jobs, this);

    public AlertProbe Alerts => field ??= new AlertProbe(Rows, this);

    private RowProbe Rows => jobs.Probe;

    /// <summary>Returns whether <see cref="JobTable.Find"/> needs no disk.</summary>
    public bool HasJob(JobKey key)
    {
        if (!Rows.IsActive)
        {
            return true;
        }

        if (jobs.ClaimOf(key) is { } claim)
        {
            return claim.RowCopy is not null || Rows.Has(claim.Place.WriteKey(_key, key));
        }

        return Rows.TryPeek(RowKeys.WriteJob(_key, key), out var value, FollowPointer)
            && (!JobPlace.TryRead(value.Span, out var place) || Rows.Has(place.WriteKey(_key, key)));
    }

    /// <summary>Returns whether <see cref="JobTable.FindDue"/> needs no disk.</summary>
    public bool HasDue(JobKey key, UnixMs due, RouteKey route = default)
    {
        if (!Rows.IsActive || jobs.IsClaimed(key))
        {
            return HasJob(key);
        }

        var exists = false;
        if (jobs.HasBacklog(route) && !Rows.Has(new JobPlace(due, route).WriteKey(_key, key), out exists))
        {
            return false;
        }

        if (!exists && !Rows.Has(new JobPlace(due, default).WriteKey(_key, key), out exists))
        {
            return false;
        }

        return exists || HasJob(key);
    }

    public bool HasSchedule(JobKey key) => Rows.Has(KeyOfSchedule(key));

    /// <summary>Probes the rows that a command will read.</summary>
    public void Visit(JobCommand command)
    {
        switch (command)
        {
            case ClaimJob claim:
                HasDue(claim.Key, claim.Due, claim.Route);
                jobs.Operations.ProbeMarks(claim.Key);
                if (claim.Supersedes != CommandNumber.None)
                {
                    Lanes.Visit(claim.Key, command.Time);
                }

                break;
            case ScheduleCommand or AdvanceSchedule:
                VisitSchedule((KeyedCommand)command);
                break;
            case RestoreJobs restore when RestoreBlock.TryRead(restore.Block, out var block):
                foreach (var (key, row) in block.Jobs)
                {
                    HasJob(key);
                    Lanes.Visit(key, command.Time, row.Content.Lane);
                }

                break;
            case FillLoss { Restore: { } restore }:
                Visit(restore);
                break;
            case AdvanceOperation step:
                foreach (var item in step.Items)
                {
                    HasDue(item.Key, item.Due);
                    VisitDependents(item.Key, command.Time);
                    Lanes.Visit(item.Key, command.Time);
                }

                break;
            // A look ahead at further steps would list the same jobs again.
            case BuildIndex when !Rows.HasMissed:
                jobs.Index.PeekUnbuilt(BuildIndex.RowsMax).ForEach(key => HasJob(key));
                break;
            case AdvanceFinishedFloor:
                jobs.Finished.Done.ProbeRise();
                jobs.Finished.Kept.ProbeRise();
                break;
            case AdvanceLane refill:
                Lanes.Visit(refill);
                break;
            case FixLane fix:
                Lanes.VisitWhole(fix.Key);
                break;
            case RewindLanes rewind:
                new List<JobKey>(rewind.Lanes).ForEach(Lanes.VisitWhole);
                break;
            case RewindWaits rewind:
                VisitRewound(rewind);
                break;
            case KeyedCommand keyed:
                HasJob(keyed.Key);
                VisitDependents(keyed.Key, command.Time);
                Lanes.Visit(keyed.Key, command.Time, keyed is WriteJob write ? write.Content.Lane : default);
                break;
        }
    }

    /// <summary>Probes the rows that a new leader reads.</summary>
    public void VisitClaims() => jobs.SortedClaims().ForEach(claim => HasJob(claim.Key));

    private static byte[]? FollowPointer(byte[] key, ReadOnlyMemory<byte> value) =>
        JobPlace.TryRead(value.Span, out var place)
            ? place.WriteKey(new ByteWriter(2 * key.Length), RowKeys.JobOf(key.AsSpan(1))).ToArray()
            : null;

    private void VisitRewound(RewindWaits rewind)
    {
        foreach (var key in rewind.Schedules)
        {
            HasSchedule(key);
        }

        foreach (var key in rewind.Jobs)
        {
            HasJob(key);
            jobs.Operations.ProbeMarks(key);
        }
    }

    private void VisitSchedule(KeyedCommand command)
    {
        var key = command.Key;
        var row = PeekSchedule(key);
        Alerts.Visit(key, command is RestoreSchedule restore ? ScheduleRow.Decode(restore.Row) : row, command.Time);
        if (command is PutSchedule { Definition.Alert: not null })
        {
            Alerts.HasSuccess(key);
        }

        if (row is { Definition.Content.Lane: { IsSet: true } terms })
        {
            Lanes.Visit(OccurrenceId.KeyOf(key, name: ""), command.Time, terms);
        }

        var open = row?.Open ?? [];
        foreach (var name in open.AsSpan(0, Math.Min(open.Length, OpenJobsMax)))
        {
            HasJob(OccurrenceId.KeyOf(key, name));
        }
    }

    /// <summary>Probes the other rows that a change of a job reads.</summary>
    private void VisitDependents(JobKey job, UnixMs time)
    {
        jobs.Operations.ProbeMarks(job);
        VisitScheduleOf(job, time);
    }

    /// <summary>A finished job of a schedule is compared with the newest one, and may remove the oldest.</summary>
    private void VisitScheduleOf(JobKey job, UnixMs time)
    {
        if (job.PartBytes(2) is not [(byte)'{', ..] || !OccurrenceId.TrySplit(job.Id, out var id, out _))
        {
            return;
        }

        var key = job.WithId(System.Text.Encoding.UTF8.GetBytes(id));
        var row = PeekSchedule(key);
        Alerts.Visit(key, row, time);
        if (row is not { Finished.IsEmpty: false })
        {
            return;
        }

        HasJob(OccurrenceId.KeyOf(key, row.Finished[^1].Name));
        if (row.Finished.Length >= row.Definition.KeepLast)
        {
            HasJob(OccurrenceId.KeyOf(key, row.Finished[0].Name));
        }
    }

    private ScheduleRow? PeekSchedule(JobKey key) =>
        Rows.TryPeek(KeyOfSchedule(key), out var value) && !value.IsEmpty ? ScheduleRow.Decode(value) : null;

    private ReadOnlySpan<byte> KeyOfSchedule(JobKey key)
    {
        _key.Clear();
        _key.U8(RowSpace.Schedules);
        _key.Raw(key.Bytes);
        return _key.Written;
    }
}
