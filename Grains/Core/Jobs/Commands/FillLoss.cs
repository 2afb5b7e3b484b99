using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>What a <see cref="FillLoss"/> carries. Numbers are stable and append-only.</summary>
public enum FillPart : byte
{
    /// <summary>Jobs of one database, none of which is unfinished.</summary>
    Jobs = 1,

    /// <summary>The paused schedule of the key.</summary>
    Schedule = 2,

    /// <summary>The fixed limits of the key's lane.</summary>
    Lane = 3,

    /// <summary>The end of the fill. A later fill from the same backup writes nothing, so it cannot undo the
    /// decisions of the owner.</summary>
    End = 4,
}

/// <summary>Restores a part of a backup, but only the missing rows that the vnode may have lost since the backup began.
/// Restored work runs only after a redrive or a resume.</summary>
/// <remarks>The answer has the number of rows that were written. Its <see cref="JobAnswer.UnfinishedCount"/> is the
/// number of jobs in doubt among them.</remarks>
public sealed record FillLoss : KeyedCommand
{
    public override JobCommandKind Kind => JobCommandKind.FillLoss;

    public FillSource Source { get; init; }

    public FillPart Part { get; init; }

    /// <summary>An encoded <see cref="RestoreBlock"/> or <see cref="ScheduleRow"/>. A malformed one is refused when it
    /// is applied.</summary>
    public ReadOnlyMemory<byte> Rows { get; init; }

    /// <inheritdoc cref="FixLane.Limits"/>
    public LaneTerms Limits { get; init; }

    /// <inheritdoc cref="RestoreSchedule.NumbersFrom"/>
    public LogIndex NumbersFrom { get; init; }

    /// <summary>The revision of the leader's route table.</summary>
    public CommandNumber RouteRevision { get; init; }

    /// <summary>The equivalent unconditional restore command; null for the end.</summary>
    internal KeyedCommand? Restore => Part switch
    {
        FillPart.Jobs => new RestoreJobs { Key = Key, Block = Rows },
        FillPart.Schedule => new RestoreSchedule
        {
            RequestId = RequestId,
            Time = Time,
            Key = Key,
            Row = Rows,
            NumbersFrom = NumbersFrom,
            RouteRevision = RouteRevision,
        },
        FillPart.Lane => new FixLane { Time = Time, Key = Key, Limits = Limits, IfUnset = true },
        _ => null,
    };

    internal static FillLoss? Read(in CommandHead head, ReadOnlyMemory<byte> payload, ref ByteReader reader)
    {
        var fill = new FillLoss
        {
            Head = head,
            Key = reader.Key(),
            Source = FillSource.Read(ref reader),
            Part = (FillPart)reader.Closed((byte)FillPart.Jobs, (byte)FillPart.End),
            Rows = reader.Slice(payload, JobContent.MetaBytesMax),
            Limits = LaneTerms.ReadOptional(ref reader),
            NumbersFrom = new LogIndex(reader.VarI64()),
            RouteRevision = reader.Number(),
        };
        return reader.Failed || (fill.Part == FillPart.Schedule && !OccurrenceId.IsScheduleKey(fill.Key)) ? null : fill;
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        Source.Write(writer);
        writer.U8((byte)Part);
        writer.Bytes(Rows.Span);
        Limits.WriteOptional(writer);
        writer.VarI64(NumbersFrom.Value);
        writer.VarI64(RouteRevision.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode) => Restore switch
    {
        RestoreJobs jobs => FillJobs(vnode, jobs),
        RestoreSchedule schedule => FillSchedule(vnode, schedule),
        FixLane lane => FillRow(vnode, RowSpace.Lanes, lane),
        null => End(vnode),
        _ => throw new InvariantViolationException($"Unknown part of a fill: {Part}."),
    };

    private JobAnswer FillJobs(ApplyContext vnode, RestoreJobs restore)
    {
        var isValid = RestoreBlock.TryRead(Rows, out var block);
        var jobs = new List<(JobKey Key, JobRow Row)>(block.Jobs);
        if (!isValid || jobs.Exists(static job => job.Row.IsUnfinished))
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        var losses = vnode.Losses.All;
        jobs.RemoveAll(job => !losses.MayFill(Source, RowSpace.Jobs, job.Key));
        if (jobs.Count == 0)
        {
            return vnode.Done();
        }

        var inDoubtBefore = vnode.Jobs.InDoubt.Value;
        var answer = restore.Apply(vnode, block with { Jobs = jobs }, replacesOlder: true);
        return answer with { UnfinishedCount = Math.Max(0, vnode.Jobs.InDoubt.Value - inDoubtBefore) };
    }

    private JobAnswer FillSchedule(ApplyContext vnode, RestoreSchedule restore)
    {
        if (ScheduleRow.Decode(Rows) is not { State: ScheduleState.Paused })
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        var isDeleted = vnode.Schedules.Find(Key) is { State: ScheduleState.Deleted };
        return isDeleted ? vnode.Done() : FillRow(vnode, RowSpace.Schedules, restore);
    }

    private JobAnswer FillRow(ApplyContext vnode, byte space, KeyedCommand restore)
    {
        if (!vnode.Losses.All.MayFill(Source, space, Key))
        {
            return vnode.Done();
        }

        var answer = restore.Apply(vnode);
        return answer.IsOk ? vnode.Done() with { RestoredCount = answer.IsNew ? 1 : 0 } : answer;
    }

    private JobAnswer End(ApplyContext vnode)
    {
        vnode.Losses.Close(Source);
        return vnode.Done();
    }
}
