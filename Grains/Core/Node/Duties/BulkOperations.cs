using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Node;

/// <summary>Runs the bulk operations of the vnodes that this node leads, and builds their indexes. The node waits for
/// each step, and then pauses for as long as the step took. So this work slows down when commits are slow, and leaves
/// time for triggers.</summary>
internal sealed class BulkOperations(NodeContext node) : VNodeDuty<Upkeep>(node)
{
    /// <summary>The pause after a step was refused or could not be proposed, in ms. No pause is longer.</summary>
    private const int UpkeepRetryMs = 100;

    /// <summary>The maximum wait for a step, in ms. It keeps a vnode that cannot commit from blocking the others.
    /// </summary>
    private const int StepWaitMsMax = 1_000;

    /// <summary>No vnode takes a step before this time.</summary>
    private MonoMs _pausedUntil;
    private GroupId _lastProposer;

    public override MonoMs NextDeadline(MonoMs now) => QueuedCount == 0 ? MonoMs.Never : _pausedUntil;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (HasWork(now))
        {
            base.Advance(now, output);
        }
    }

    protected override Upkeep? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now)
    {
        if (jobs.IsIndexed && jobs.Operations.RunningCount == 0)
        {
            return null;
        }

        var upkeep = new Upkeep(replica, jobs);
        Queue(upkeep, now);
        return upkeep;
    }

    protected override void Step(Upkeep upkeep, MonoMs now, NodeOutput output)
    {
        if (upkeep.IsDone)
        {
            End(upkeep.Group);
        }
        else if (Node.Clock.TryNow(upkeep.Group, now, out var time)
            && Node.Routes.Revision >= upkeep.Jobs.RouteFloor)
        {
            ProposeStep(upkeep, time, now, output);
        }
        else
        {
            Requeue(upkeep, mustWait: true, now);
        }
    }

    protected override void OnAnswer(Upkeep upkeep, in JobAnswer answer, MonoMs proposedAt, MonoMs now)
    {
        if (upkeep.IsOver)
        {
            return;
        }

        if (upkeep.Group == _lastProposer)
        {
            _pausedUntil = now + Math.Min(UpkeepRetryMs, now - proposedAt);
        }

        if (!answer.IsOk)
        {
            upkeep.Reset();
        }

        Requeue(upkeep, mustWait: !answer.IsOk, now);
    }

    /// <summary>The vnode goes first, so that its rows are used before they are evicted.</summary>
    protected override void OnFetched(Upkeep upkeep, MonoMs now)
    {
        Queue(upkeep, at: default);
        _pausedUntil = now;
    }

    private void ProposeStep(Upkeep upkeep, UnixMs time, MonoMs now, NodeOutput output)
    {
        var operation = upkeep.Jobs.IsIndexed ? upkeep.NextOperation() : null;

        // A full disk allows a cancel or a delete, which frees space, and the steps that release lanes.
        var isAllowedIfFull = operation is { Spec.IsRemoval: true } or { IsChanging: false };
        if (Node.Room.IsFull(upkeep.Group, now) && !isAllowedIfFull)
        {
            Requeue(upkeep, mustWait: true, now);
            return;
        }

        var mustWait = false;
        JobCommand? Plan() => operation is null ? new BuildIndex() : PlanStep(upkeep, operation, out mustWait);
        if (!TryPlan(upkeep, Plan, output, out var command))
        {
            // The other vnodes wait too, because their rows could evict these.
            _pausedUntil = now + UpkeepRetryMs;
            return;
        }

        var reserved = default(Reservation);
        if (command is AdvanceOperation redrive && operation!.Spec.Action is BulkAction.Redrive or BulkAction.Replay)
        {
            command = AdmitRedrive(upkeep, operation, redrive, now, out reserved);
            mustWait = command is null;
        }

        if (command is null)
        {
            Requeue(upkeep, mustWait, now);
            return;
        }

        if (command is AdvanceOperation step)
        {
            var terms = Node.Trigger.RetentionOf(operation!.Spec.Filter.Database, step.Time);
            command = step with { Salt = Node.NextSalt(), RouteRevision = Node.Routes.Revision, Terms = terms };
        }

        _pausedUntil = now + StepWaitMsMax;
        _lastProposer = upkeep.Group;
        Propose(upkeep, command with { Time = time }, now, output, reserved);
    }

    /// <summary>Each redriven or replayed job needs room in its database. A full database skips the jobs. If the room
    /// is uncertain, the step ends before the first job that would have to wait.</summary>
    /// <returns>Null if even the first job has to wait.</returns>
    private AdvanceOperation? AdmitRedrive(
        Upkeep upkeep, OperationRow operation, AdvanceOperation step, MonoMs now, out Reservation reserved)
    {
        var (room, items) = (Node.Usage.RoomOf(operation.Spec.Filter.Database, now), new List<OperationItem>());
        reserved = default;
        foreach (var item in step.Items)
        {
            var verdict = item.MayWake ? Node.Usage.Reserve(room, new DatabaseUse(1, 0), now, ref reserved) : default;
            if (verdict == DatabaseUsage.MustWait)
            {
                upkeep.Shorten(operation);
                return items.Count == 0 ? null : step with { Items = items, Cursor = items[^1].Position };
            }

            items.Add(item with { MayWake = item.MayWake && verdict == ErrorCode.None });
        }

        return step with { Items = items };
    }

    /// <summary>A job whose route is missing is skipped. But this node's route table may be stale, so the operation
    /// waits until the system group has confirmed the table.</summary>
    private AdvanceOperation? PlanStep(Upkeep upkeep, OperationRow operation, out bool mustWait)
    {
        var (needsRoutes, isMissing) = (!operation.Spec.IsRemoval, false);
        var step = upkeep.Plan(operation, route =>
        {
            var hasRoute = Node.KnownRoutes.RefusalFor(upkeep.Group, route) == ErrorCode.None;
            isMissing |= needsRoutes && !hasRoute;
            return hasRoute;
        });

        var confirmed = Node.Gate.LatestConfirmedRequest();
        mustWait = isMissing && confirmed <= upkeep.RequestAtFirstMiss(operation, Node.Gate.LastRequest);
        if (mustWait)
        {
            Node.Gate.AskSoon();
            upkeep.Discard(operation);
        }

        return mustWait ? null : step;
    }

    private void Requeue(Upkeep upkeep, bool mustWait, MonoMs now)
    {
        Queue(upkeep, now);

        // The pause stops all vnodes, so it is divided by their number. One blocked vnode then costs little time.
        if (mustWait)
        {
            _pausedUntil = now + Math.Max(1, UpkeepRetryMs / QueuedCount);
        }
    }
}
