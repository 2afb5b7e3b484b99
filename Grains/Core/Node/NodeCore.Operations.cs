using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Runs the bulk operations of the vnodes that this node leads, and builds their indexes. The node waits for
/// each step, and then pauses for as long as the step took. So this work slows down when commits are slow, and leaves
/// time for triggers.</content>
public sealed partial class NodeCore
{
    /// <summary>The pause after a step was refused or could not be proposed, in ms. No pause is longer.</summary>
    private const int UpkeepRetryMs = 100;

    /// <summary>The maximum wait for a step, in ms. It keeps a vnode that cannot commit from blocking the others.
    /// </summary>
    private const int StepWaitMsMax = 1_000;

    private readonly Queue<Upkeep> _upkeeps = new();
    private readonly Dictionary<ulong, (Upkeep Upkeep, MonoMs ProposedAt)> _openSteps = [];
    private MonoMs _upkeepHeldUntil;
    private ulong _lastStep;

    private MonoMs NextUpkeep => _upkeeps.Count == 0 ? MonoMs.Never : _upkeepHeldUntil;

    private void CallOperation(ulong token, GroupId group, VNodeQuery query, MonoMs now, NodeOutput output)
    {
        if (Engine.Level < query.LevelNeeded || !TryTime(group, now, out var time))
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Unavailable), default));
            return;
        }

        _callCount++;
        var command = query.ToCommand(group.VNode, time);
        AddCommand(_replicas[group], command, new Waiter(WaiterKind.Client, token), now, output);
    }

    /// <summary>Queues a led vnode if it has new work.</summary>
    private void FindUpkeep(GroupReplica replica, JobStateMachine jobs)
    {
        if (replica.Upkeep is null && (!jobs.IsIndexed || jobs.Operations.RunningCount > 0))
        {
            replica.Upkeep = new Upkeep(replica, jobs);
            _upkeeps.Enqueue(replica.Upkeep);
        }
    }

    private void AdvanceUpkeep(MonoMs now, NodeOutput output)
    {
        if (now < NextUpkeep || !_upkeeps.TryDequeue(out var upkeep))
        {
            return;
        }

        var replica = upkeep.Replica;
        if (replica.Upkeep != upkeep || Find(replica.Group) != replica || replica.IsDamaged || upkeep.IsDone)
        {
            replica.Upkeep = replica.Upkeep == upkeep ? null : replica.Upkeep;
            return;
        }

        var mayPropose = TryTime(replica.Group, now, out var time) && Engine.Level >= FeatureLevel.Search
            && Routes.Revision >= upkeep.Jobs.RouteFloor;
        if (!mayPropose)
        {
            Requeue(upkeep, isHeld: true, now);
            return;
        }

        try
        {
            ProposeStep(upkeep, time, now, output);
        }
        catch (RowsDamagedException)
        {
            MarkDamaged(replica, now, output);
        }
    }

    private void ProposeStep(Upkeep upkeep, UnixMs time, MonoMs now, NodeOutput output)
    {
        var group = upkeep.Replica.Group;
        var operation = upkeep.Jobs.IsIndexed ? upkeep.NextOperation() : null;

        // A cancel or a delete is allowed on a full disk, because it frees space.
        if (Engine.IsStorageFull(group) && operation is not { Spec.IsRemoval: true })
        {
            Requeue(upkeep, isHeld: true, now);
            return;
        }

        var isHeld = false;
        JobCommand? command = operation is null ? new BuildIndex() : PlanStep(upkeep, operation, now, out isHeld);
        var reserved = default(Reservation);
        if (command is AdvanceOperation redrive && operation!.Spec.Action == BulkAction.Redrive)
        {
            command = AdmitRedrive(upkeep, operation, redrive, now, out reserved);
            isHeld = command is null;
        }

        if (command is null)
        {
            Requeue(upkeep, isHeld, now);
            return;
        }

        if (command is AdvanceOperation step)
        {
            var terms = Trigger.RetentionOf(operation!.Spec.Filter.Database);
            command = step with { Salt = _salts.Next(), RouteRevision = Routes.Revision, Terms = terms };
        }

        _openSteps.Add(++_lastStep, (upkeep, now));
        _upkeepHeldUntil = now + StepWaitMsMax;
        var waiter = new Waiter(WaiterKind.Upkeep, _lastStep) { Reserved = reserved };
        AddCommand(upkeep.Replica, command with { Time = time }, waiter, now, output);
    }

    /// <summary>Each redriven job needs room in its database. A full database skips the jobs. If the room is uncertain,
    /// the step ends before the first job that would have to wait.</summary>
    /// <returns>Null if even the first job has to wait.</returns>
    private AdvanceOperation? AdmitRedrive(
        Upkeep upkeep, OperationRow operation, AdvanceOperation step, MonoMs now, out Reservation reserved)
    {
        var (room, items) = (_usage.RoomOf(operation.Spec.Filter.Database, now), new List<OperationItem>());
        reserved = default;
        foreach (var item in step.Items)
        {
            var verdict = item.MayWake ? _usage.Reserve(room, new DatabaseUse(1, 0), now, ref reserved) : default;
            if (verdict == DatabaseUsage.MustWait)
            {
                upkeep.Shorten(operation);
                return items.Count == 0 ? null : step with { Items = items, Cursor = items[^1].Position };
            }

            items.Add(item with { MayWake = item.MayWake && verdict == ErrorCode.None });
        }

        return step with { Items = items };
    }

    /// <summary>A job whose route is missing is skipped. But this node's route table may be stale, so the operation is
    /// held until the system group has confirmed the table.</summary>
    private AdvanceOperation? PlanStep(Upkeep upkeep, OperationRow operation, MonoMs now, out bool isHeld)
    {
        var (needsRoutes, isMissing) = (!operation.Spec.IsRemoval, false);
        var step = upkeep.Plan(operation, route =>
        {
            var hasRoute = RefusalFor(upkeep.Replica.Group, route) == ErrorCode.None;
            isMissing |= needsRoutes && !hasRoute;
            return hasRoute;
        });

        // This call updates ConfirmedRequest.
        Gate.IsConfirmed(now);
        isHeld = isMissing && Gate.ConfirmedRequest <= upkeep.RequestAtFirstMiss(operation, Gate.LastRequest);
        if (isHeld)
        {
            Gate.AskSoon();
            upkeep.Discard(operation);
        }

        return isHeld ? null : step;
    }

    private void OnUpkeepAnswer(ulong token, ErrorCode code, MonoMs now)
    {
        if (!_openSteps.Remove(token, out var step))
        {
            return;
        }

        if (token == _lastStep)
        {
            _upkeepHeldUntil = now + Math.Min(UpkeepRetryMs, now - step.ProposedAt);
        }

        if (code != ErrorCode.None)
        {
            step.Upkeep.Reset();
        }

        Requeue(step.Upkeep, isHeld: code != ErrorCode.None, now);
    }

    /// <summary>Ends the work for a vnode. Its open step may never get an answer.</summary>
    private void EndUpkeep(GroupReplica replica)
    {
        replica.Upkeep = null;
        foreach (var (token, step) in _openSteps)
        {
            if (step.Upkeep.Replica == replica)
            {
                _openSteps.Remove(token);
            }
        }
    }

    private void Requeue(Upkeep upkeep, bool isHeld, MonoMs now)
    {
        _upkeeps.Enqueue(upkeep);

        // The pause stops all vnodes, so it is divided by their number. One blocked vnode then costs little time.
        _upkeepHeldUntil = isHeld ? now + Math.Max(1, UpkeepRetryMs / _upkeeps.Count) : _upkeepHeldUntil;
    }
}
