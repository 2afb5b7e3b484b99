using System.IO.Hashing;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>A step of a bulk operation. It changes some jobs and moves the cursor past them in one command, so no job
/// is changed twice. The leader has found the jobs, but each replica checks them again.</summary>
public sealed record AdvanceOperation : JobCommand
{
    private const int ItemsMax = 4_096;

    /// <summary>Like a client's own move, a move skips a job that it would put more than 100 years ahead.</summary>
    private const long HorizonMs = 3_155_760_000_000;

    public override JobCommandKind Kind => JobCommandKind.AdvanceOperation;

    /// <summary>The number of the command that started the operation.</summary>
    public CommandNumber Operation { get; init; }

    /// <summary>The number of earlier steps. The command is refused if the operation has another count.</summary>
    public long Step { get; init; }

    /// <summary>The operation's new cursor.</summary>
    public JobPosition Cursor { get; init; }

    /// <summary>The jobs that the search has found; after the end of the search, marked jobs; and finally the
    /// lanes that the operation has blocked.</summary>
    public IReadOnlyList<OperationItem> Items { get; init; } = [];

    /// <summary>The salts of new versions are derived from it.</summary>
    public ulong Salt { get; init; }

    /// <summary>The revision of the leader's route table.</summary>
    public CommandNumber RouteRevision { get; init; }

    internal static AdvanceOperation Read(in CommandHead head, ref ByteReader reader) => new()
    {
        Head = head,
        Operation = reader.Number(),
        Step = reader.VarI64(),
        Cursor = JobPosition.Read(ref reader),
        Salt = reader.U64(),
        RouteRevision = reader.Number(),
        Items = ReadItems(ref reader),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.VarI64(Operation.Value);
        writer.VarI64(Step);
        Cursor.Write(writer);
        writer.U64(Salt);
        writer.VarI64(RouteRevision.Value);
        writer.VarInt(Items.Count);
        foreach (var item in Items)
        {
            writer.Bytes(item.Key.Bytes);
            writer.VarI64(item.Due.Value);
            writer.Bool(item.MayWake);
        }
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (vnode.Operations.Find(Operation) is not { NeedsSteps: true } operation || operation.StepCount != Step)
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        if (!operation.HasJobsLeft)
        {
            return ReleaseLanes(vnode, operation);
        }

        if (operation is { Spec.Action: BulkAction.Replay, ReplayTime.Value: 0 } && KeepsOrder(vnode))
        {
            operation = operation with { ReplayTime = Time };
        }

        // A stop moves the cursor to the end and leaves no quota. So a step that was planned before the stop can only
        // remove marks.
        var marksRemoved = 0;
        var covered = operation.Cursor == JobPosition.End
            ? TakeMarked(vnode, operation, ref marksRemoved)
            : FindUnmarked(vnode, operation);
        covered = covered.GetRange(0, (int)Math.Clamp(operation.QuotaLeft, 0, covered.Count));

        // The cursor moves first, so that the operation's own changes do not mark their jobs as owed.
        vnode.Operations.Put(operation with { Cursor = JobPosition.Max(Cursor, operation.Cursor) });
        var changedCount = covered.FindAll(item => TryChange(vnode, operation, item)).Count;
        operation = vnode.Operations.Find(Operation)!;
        vnode.Operations.Put((operation with
        {
            StepCount = Step + 1,
            ChangedCount = operation.ChangedCount + changedCount,
            SkippedCount = operation.SkippedCount + covered.Count - changedCount,
            MarkCount = operation.MarkCount - marksRemoved,
        }).Settled(Time));
        return vnode.Done();
    }

    private static bool KeepsOrder(ApplyContext vnode) => !vnode.Rules.AreBefore04;

    private JobAnswer ReleaseLanes(ApplyContext vnode, OperationRow operation)
    {
        var released = new List<OperationItem>(Items).FindAll(item => vnode.Barriers.Release(operation, item.Key));
        var next = operation with { StepCount = Step + 1, BarrierCount = operation.BarrierCount - released.Count };
        vnode.Operations.Put(next.Settled(Time));
        return vnode.Done();
    }

    private static List<OperationItem> ReadItems(ref ByteReader reader)
    {
        var items = new List<OperationItem>();
        for (var count = reader.VarInt(ItemsMax); count > 0 && !reader.Failed; count--)
        {
            items.Add(new OperationItem(reader.Key(), reader.Time(), reader.Bool()));
        }

        return items;
    }

    /// <summary>A job that has moved between the leader's reads can occur twice, but then it has a mark.</summary>
    private List<OperationItem> FindUnmarked(ApplyContext vnode, OperationRow operation) =>
        new List<OperationItem>(Items).FindAll(item =>
            !vnode.Operations.TryFindMark(operation, item.Key, out _)
            && vnode.Operations.IsAhead(operation, item.Key, Find(vnode, item), vnode.Jobs.IsClaimed(item.Key)));

    private List<OperationItem> TakeMarked(ApplyContext vnode, OperationRow operation, ref int removedCount)
    {
        var owed = new List<OperationItem>();
        foreach (var item in Items)
        {
            if (!vnode.Operations.TryFindMark(operation, item.Key, out var isOwed))
            {
                continue;
            }

            if (isOwed)
            {
                owed.Add(item with { MovedVersion = vnode.Operations.MovedVersionOf(operation, item.Key) });
            }

            vnode.Operations.DeleteMark(operation, item.Key);
            removedCount++;
        }

        return owed;
    }

    private static JobRow? Find(ApplyContext vnode, OperationItem item) => vnode.Jobs.FindDue(item.Key, item.Due);

    private bool TryChange(ApplyContext vnode, OperationRow operation, OperationItem item)
    {
        var isChanged = Find(vnode, item) is { } row && IsStillSelected(operation.Spec.Filter, row)
            && ChangeMeant(vnode, operation, item, row);
        vnode.Output.Covered.Add(new CoveredJob(Operation, item.Key, isChanged));
        return isChanged;
    }

    /// <summary>Returns false if the job has left the selected states, or has failed again for another reason. Moving
    /// between the unfinished states does not count, because every job does that by itself.</summary>
    private static bool IsStillSelected(JobFilter filter, JobRow row)
    {
        var present = row.IsUnfinished ? StateSet.Unfinished : StateSet.Of(row.State);
        return !filter.PossibleStates.Intersect(present).IsEmpty && filter.MatchesReason(row);
    }

    /// <summary>Skips a version that was written after the operation's start, unless the job's mark has followed it and
    /// the filter includes its new time.</summary>
    private bool ChangeMeant(ApplyContext vnode, OperationRow operation, OperationItem item, JobRow row)
    {
        var spec = operation.Spec;
        if (vnode.Rules.AreBefore04)
        {
            var isFollowed = row.Version == item.MovedVersion && spec.Filter.Due.Contains(row.TriggerTime);
            return (row.NewestVersion < operation.Start || isFollowed) && Change(vnode, spec, item, row);
        }

        var meant = MeantVersions.Of(operation, row, item.MovedVersion);
        if (row.Successor is null || meant.IsCurrent == meant.IsSuccessor)
        {
            return meant.IsCurrent && Change(vnode, spec, item, row);
        }

        if (spec.IsRemoval)
        {
            return RemoveOneVersion(vnode, item.Key, row, meant);
        }

        // As for a single job, a run retries a version that has begun, and a move applies to the successor.
        var isRetry = spec.Action == BulkAction.Run && row.State == JobState.Retrying;
        return (isRetry ? meant.IsCurrent : meant.IsSuccessor) && Change(vnode, spec, item, row);
    }

    private bool RemoveOneVersion(ApplyContext vnode, JobKey key, JobRow row, MeantVersions meant)
    {
        if (meant.IsCurrent)
        {
            return Run(vnode, new CancelJob { Key = key, SparesSuccessor = true }, row);
        }

        vnode.Jobs.Put(key, row, row.WithSuccessor(null));
        return true;
    }

    private bool Change(ApplyContext vnode, OperationSpec spec, OperationItem item, JobRow row) => spec.Action switch
    {
        BulkAction.Cancel => Run(vnode, new CancelJob { Key = item.Key }, row),

        // All jobs of a step would get one trigger time, and a lane would lose its order.
        BulkAction.Run when IsQueuedInLane(row) => SkipInLane(vnode),
        BulkAction.Run => item.MayWake && Run(vnode, Reschedule<RunJobNow>(item.Key), row),
        BulkAction.Redrive when Doubts.IsInDoubt(row) && !MeansDoubts(spec.Filter) => false,
        BulkAction.Redrive => item.MayWake && Run(vnode, new RedriveJob { Key = item.Key }, row),
        BulkAction.Replay => item.MayWake && Run(vnode, ReplayOf(vnode, item.Key, row), row),

        // A retrying job may have reached its recipient, so it is moved only if the filter names that state.
        BulkAction.Move => item.MayWake && spec.Filter.States.Contains(row.State)
            && MovedTimeOf(row.Successor ?? row, spec) is var moved && moved <= Time + HorizonMs
            && Run(vnode, Reschedule<MoveJob>(item.Key) with { TriggerTime = moved }, row),
        BulkAction.Delete => Delete(vnode, item.Key, row),
        _ => throw new InvariantViolationException($"Unknown bulk action: {spec.Action}."),
    };

    /// <summary>A bulk redrive skips jobs in doubt unless its filter names them.</summary>
    private static bool MeansDoubts(JobFilter filter) =>
        filter.Reason.Length > 0 || filter.States == StateSet.Of(JobState.Unknown);

    /// <summary>The trigger times give the order of a lane, and its first job may be due later than the others.
    /// </summary>
    private static UnixMs MovedTimeOf(JobRow row, OperationSpec spec) =>
        (IsQueuedInLane(row) ? row.TriggerTime : row.Due) + spec.ByMs;

    private bool SkipInLane(ApplyContext vnode)
    {
        if (KeepsOrder(vnode) && vnode.Operations.Find(Operation) is { HasSkippedLane: false } operation)
        {
            vnode.Operations.Put(operation with { HasSkippedLane = true });
        }

        return false;
    }

    /// <summary>The steps go from the newest job to the oldest, so their times would reverse a lane.</summary>
    private ReplayJob ReplayOf(ApplyContext vnode, JobKey key, JobRow row)
    {
        var isOrdered = row.Content.Lane.IsSet && KeepsOrder(vnode);
        var triggerTime = isOrdered ? vnode.Operations.Find(Operation)!.ReplayTime : Time;
        return Reschedule<ReplayJob>(key) with { TriggerTime = triggerTime };
    }

    private static bool IsQueuedInLane(JobRow row) => row is { IsInLane: true, State: JobState.Scheduled };

    private T Reschedule<T>(JobKey key)
        where T : RescheduleJob, new() =>
        new() { Key = key, Salt = XxHash3.HashToUInt64(key.Bytes, (long)Salt), RouteRevision = RouteRevision };

    private bool Run(ApplyContext vnode, ClientCommand command, JobRow row) =>
        (command with { Time = Time, IfMatch = row.NewestVersion, KnownRow = row }).Apply(vnode).IsOk;

    private bool Delete(ApplyContext vnode, JobKey key, JobRow row)
    {
        // A claim must get its outcome, and a schedule must learn that its job has ended.
        if (vnode.Jobs.IsClaimed(key) || (row.IsUnfinished && row.Content.Nominal != default))
        {
            var isCancelled = Run(vnode, new CancelJob { Key = key }, row);
            if (!vnode.Jobs.IsClaimed(key) && vnode.Jobs.Find(key) is { IsUnfinished: false } cancelled)
            {
                vnode.Jobs.Remove(key, cancelled);
            }

            return isCancelled;
        }

        if (row.IsUnfinished)
        {
            vnode.EmitDisarmed(key, row);
        }

        vnode.Jobs.Remove(key, row);
        return true;
    }
}
