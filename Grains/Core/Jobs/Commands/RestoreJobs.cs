using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Losses;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Writes the jobs of a backup that do not exist here. They keep their versions, and all later versions are
/// higher, so a client never sees a version fall. A repeat changes nothing.</summary>
public sealed record RestoreJobs : KeyedCommand
{
    public override JobCommandKind Kind => JobCommandKind.Restore;

    /// <summary>The salts of jobs that get a new version are counted from this number.</summary>
    public ulong Salt { get; init; }

    /// <summary>The revision of the leader's route table.</summary>
    public CommandNumber RouteRevision { get; init; }

    /// <summary>An encoded <see cref="RestoreBlock"/>. A malformed one is refused when it is applied.</summary>
    public ReadOnlyMemory<byte> Block { get; init; }

    internal static RestoreJobs Read(in CommandHead head, ReadOnlyMemory<byte> payload, ref ByteReader reader) => new()
    {
        Head = head,
        Key = reader.Key(),
        Salt = reader.U64(),
        RouteRevision = reader.Number(),
        Block = reader.Slice(payload, JobContent.MetaBytesMax),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.U64(Salt);
        writer.VarI64(RouteRevision.Value);
        writer.Bytes(Block.Span);
    }

    internal override JobAnswer Apply(ApplyContext vnode) =>
        RestoreBlock.TryRead(Block, out var block) ? Apply(vnode, block) : new JobAnswer(ErrorCode.InvalidRequest);

    /// <summary>With <paramref name="replacesOlder"/>, a job also replaces an earlier version that is finished. A loss
    /// may have left only that version.</summary>
    internal JobAnswer Apply(ApplyContext vnode, RestoreBlock block, bool replacesOlder = false)
    {
        vnode.RaiseNumbers(block.NumbersFrom);
        var count = 0;
        for (var i = 0; i < block.Jobs.Count; i++)
        {
            var (key, row) = block.Jobs[i];
            var old = vnode.Jobs.Find(key);
            if (row.NewestVersion >= vnode.Number || row.LastClaim >= vnode.Number)
            {
                return new JobAnswer(ErrorCode.InvalidRequest) { RestoredCount = count };
            }

            // A job that the restore itself ends has no finish time yet.
            var isOver = row.FinishedAt != default && vnode.Jobs.IsGone(row);
            var isOlder = replacesOlder && old is { IsUnfinished: false } && old.NewestVersion < row.NewestVersion;
            var isWanted = old is null || isOlder
                || (block.ReplacesCancelled && old.State == JobState.Cancelled && row.IsUnfinished);
            if (isOver || !isWanted)
            {
                continue;
            }

            if (row.IsUnfinished && vnode.Fences.Check(row.Route, RouteRevision) is { } refused)
            {
                return refused with { RestoredCount = count };
            }

            if (vnode.CheckGrowth(addsJob: row.IsUnfinished, addsBytes: true) is { } full)
            {
                return full with { RestoredCount = count };
            }

            if (vnode.Jobs.IsFull(key, row.Content, old))
            {
                return new JobAnswer(ErrorCode.VNodeFull) { RestoredCount = count };
            }

            row = row with { Due = vnode.WrongTimes.DueOfRestored(key, row, block) };
            Store(vnode, key, old, old is null || isOlder ? row : Renewed(vnode, key, row, Salt + (ulong)i));
            count++;
        }

        return vnode.Done() with { RestoredCount = count };
    }

    /// <summary>The newest version must exceed the cancelled one. An earlier one stays below its successor.</summary>
    private static JobRow Renewed(ApplyContext vnode, JobKey key, JobRow row, ulong salt) =>
        row.Successor is { } successor
            ? row.WithSuccessor(Renewed(vnode, key, successor, salt))
            : row with { Version = vnode.Number, Salt = salt, Content = ContentOf(vnode, key, row) };

    /// <summary>All jobs of a block get one version, so those of a lane keep their old ranks.</summary>
    private static JobContent ContentOf(ApplyContext vnode, JobKey key, JobRow row) =>
        row.Content.Lane.IsSet && !vnode.Rules.AreBefore04
            ? vnode.LaneWrites.WithLimitsOfLane(key, row.Content) with { LaneRank = row.LaneRank }
            : row.Content;

    /// <summary>A last attempt in the future shows that the backup's clock was ahead, so the wait begins again. Before
    /// the trigger time, this clock may be wrongly behind instead.</summary>
    private static UnixMs DueOf(ApplyContext vnode, JobRow row)
    {
        if (row.Attempts is not [.., var last] || !vnode.IsTakenBack(last.At) || vnode.IsTakenBack(row.TriggerTime))
        {
            return row.Due;
        }

        var due = row.NotBeforeTrigger(vnode.Time + Math.Max(0, row.Due - (last.At + last.DurationMs)));
        return due < row.Due ? due : row.Due;
    }

    private static void Store(ApplyContext vnode, JobKey key, JobRow? old, JobRow row)
    {
        var next = row with { Requests = row.Requests.At(vnode.Clock.Now, vnode.Options) };
        if (next.IsUnfinished)
        {
            vnode.Wait(key, old, next with { Due = DueOf(vnode, next) });
            return;
        }

        var retainedFrom = vnode.RetainedFrom(next.KeepsBody);
        var isKnown = next.FinishedAt != default && next.FinishedAt < retainedFrom;
        var endedAt = next.FinishedAt == default ? vnode.Time : next.EndedAt;
        if (!isKnown && !Doubts.IsInDoubt(next))
        {
            next = next.EndedAs(next.State, vnode.Rules, endedAt, retainedFrom, next.IsReplayable);
        }

        vnode.Jobs.Put(key, old, next);
    }
}
