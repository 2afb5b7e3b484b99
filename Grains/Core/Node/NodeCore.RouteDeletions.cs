using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Routes;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <content>Route deletion. The system group's leader completes every marked deletion, even one that an earlier leader
/// marked. At its request, the leaders of vnodes fence the route and count its jobs.</content>
public sealed partial class NodeCore
{
    private readonly List<OpenDeletion> _deletions = [];
    private readonly Dictionary<ulong, DeletionCall> _deletionCalls = [];
    private readonly List<NodeEnvelope> _fenceMessages = [];
    private readonly List<RouteDeletionStep> _steps = [];
    private readonly List<VNodeId> _vnodesToFence = [];
    private ulong _nextDeletionToken;

    /// <summary>Returns the current number of a route's unfinished jobs in the vnodes that this node leads.</summary>
    public long UnfinishedLed(RouteKey route)
    {
        long count = 0;
        foreach (var replica in _replicas.Values)
        {
            if (replica.Machine is JobStateMachine jobs && Engine.Find(replica.Group) is { Role: RaftRole.Leader })
            {
                count += jobs.UnfinishedByRoute(route);
            }
        }

        return count;
    }

    /// <summary>Starts a deletion for each applied mark that has none yet.</summary>
    private void BeginDeletions(SystemStateMachine machine, MonoMs now)
    {
        foreach (var key in machine.DeletingRoutes)
        {
            var isMarked = machine.Routes.TryGet(key, out var route);
            Invariant.Require(isMarked && route.IsDeleting);
            if (!_deletions.Exists(open => open.Mark == route.Revision))
            {
                BeginDeletion(route, machine.RequestOf(route.Revision), now);
            }
        }
    }

    /// <summary>If a forced deletion replaces an earlier one, it takes over the waiting calls.</summary>
    private void BeginDeletion(Route route, RequestId request, MonoMs now)
    {
        var next = new OpenDeletion(new RouteDeletion(route, request, _options.VNodeCount, now), route.Revision);
        if (_deletions.Find(open => open.Deletion.Route == route.Key) is { } replaced)
        {
            next.Tokens.AddRange(replaced.Tokens);
            _deletions.Remove(replaced);
        }

        _deletions.Add(next);
    }

    /// <summary>The next leader resumes from the marks, and the waiting callers retry there.</summary>
    private void EndDeletions(NodeOutput output)
    {
        foreach (var open in _deletions)
        {
            AnswerDeletion(open, new JobAnswer(ErrorCode.OutcomeUnknown), output);
        }

        _deletions.Clear();
    }

    /// <summary>Holds the response to a deletion's mark until the deletion is decided.</summary>
    private bool TryHoldDelete(ulong token, in JobAnswer answer)
    {
        var mark = answer.Version;
        if (_deletions.Find(open => open.Mark == mark) is not { } found)
        {
            return false;
        }

        found.Tokens.Add(token);
        return true;
    }

    private void AdvanceDeletions(MonoMs now, NodeOutput output)
    {
        _fenceMessages.MoveTo(output.Messages);
        if (_deletions.Count == 0 || !TryTime(GroupId.System, now, out var time))
        {
            return;
        }

        foreach (var open in _deletions)
        {
            _steps.Clear();
            open.Deletion.Advance(now, time, _steps);
            Take(open, now, output);
            if (open.Deletion.Result is { } result)
            {
                AnswerDeletion(open, result, output);
            }
        }

        _deletions.RemoveAll(static open => open.Deletion.Result is not null);
    }

    private void Take(OpenDeletion open, MonoMs now, NodeOutput output)
    {
        _vnodesToFence.Clear();
        foreach (var step in _steps)
        {
            switch (step.Kind)
            {
                case RouteDeletionStepKind.Fence:
                    _vnodesToFence.Add(step.VNode);
                    break;
                case RouteDeletionStepKind.Propose:
                    ProposeDecision(open, step.SystemCommand!);
                    break;
                case RouteDeletionStepKind.Await:
                    AwaitInForce(
                        new AwaitedChange(0, default, open), step.Revision, now, LeaseTiming.FenceMs);
                    break;
                default:
                    Invariant.Fail("unknown step");
                    break;
            }
        }

        if (_vnodesToFence.Count > 0)
        {
            AskForFences(open, _steps[0].Command!, now, output);
        }
    }

    /// <summary>Sends the request to every node. Each node fences only the vnodes that it leads.</summary>
    private void AskForFences(OpenDeletion open, FenceRoute fence, MonoMs now, NodeOutput output)
    {
        var asked = new RouteFence(
            fence.Route, fence.RouteRevision, fence.IsForced, UnfinishedCount: 0, _vnodesToFence.ToArray())
        {
            Floor = _granter!.RouteFloor(now),
        };
        Invariant.Require(asked.Revision == open.Mark);
        FenceLed(Self, asked, now, output);
        _writer.Clear();
        asked.Write(_writer);
        foreach (var node in SystemMachine!.Nodes.List())
        {
            if (node.Node != Self && !node.IsRetired)
            {
                Post(NodeMessageKind.FenceRequest, node.Node, output);
            }
        }
    }

    private void FenceLed(NodeId asker, RouteFence fence, MonoMs now, NodeOutput output)
    {
        foreach (var vnode in fence.VNodes)
        {
            var group = GroupId.Of(vnode);
            var isLed = Engine.Find(group) is { Role: RaftRole.Leader };
            if (!isLed || Find(group) is not { } replica)
            {
                continue;
            }

            var call = new DeletionCall(asker, fence with { VNodes = [vnode] });
            if (replica.IsDamaged)
            {
                TellFenced(call, DamagedAnswer(group));
                continue;
            }

            if (!TryTime(group, now, out var time))
            {
                continue;
            }

            var command = new FenceRoute
            {
                Time = time,
                Route = fence.Route,
                RouteRevision = fence.Revision,
                RouteFloor = fence.Floor,
                IsForced = fence.IsForced,
            };
            _deletionCalls.Add(++_nextDeletionToken, call);
            AddCommand(replica, command, new Waiter(WaiterKind.Deletion, _nextDeletionToken), now, output);
        }
    }

    private void ProposeDecision(OpenDeletion open, SystemCommand command)
    {
        if (ProposeSystem(command, out var index) != ProposeStatus.Accepted)
        {
            return;
        }

        _deletionCalls.Add(++_nextDeletionToken, new DeletionCall(Self, null) { Decides = open });
        var waiter = new Waiter(WaiterKind.Deletion, _nextDeletionToken);
        Find(GroupId.System)!.Proposed.Add(index, Engine.Find(GroupId.System)!.Term, waiter);
    }

    /// <summary>Called when a fence or a decision was applied or lost. The deletion retries lost ones.</summary>
    private void OnDeletionAnswer(ulong token, in JobAnswer answer)
    {
        if (!_deletionCalls.Remove(token, out var call))
        {
            return;
        }

        _hasSystemNews = true;
        if (call.Decides is { } open)
        {
            var isApplied = answer.Code is not (ErrorCode.ProposalLost or ErrorCode.OutcomeUnknown);
            if (isApplied && _deletions.Contains(open))
            {
                open.Deletion.OnDecided(answer);
            }
        }
        else
        {
            TellFenced(call, answer);
        }
    }

    private void TellFenced(DeletionCall call, in JobAnswer answer)
    {
        var fenced = call.Fence! with { UnfinishedCount = answer.UnfinishedCount, Code = answer.Code };
        if (call.Asker == Self)
        {
            TakeFenced(fenced);
            return;
        }

        _writer.Clear();
        fenced.Write(_writer);
        _fenceMessages.Add(
            Wrap(call.Asker, NodeMessageKind.FenceResponse, GroupId.System, _writer.WrittenMemory));
    }

    private void TakeFenced(RouteFence fenced)
    {
        var open = _deletions.Find(open => open.Mark == fenced.Revision);
        if (open is null || open.Deletion.Route != fenced.Route)
        {
            return;
        }

        foreach (var vnode in fenced.VNodes)
        {
            if (vnode.Value < _options.VNodeCount)
            {
                var answer = new JobAnswer(fenced.Code) { UnfinishedCount = fenced.UnfinishedCount };
                open.Deletion.OnFenced(vnode, answer);
                _hasSystemNews = true;
            }
        }
    }

    private void AnswerDeletion(OpenDeletion open, in JobAnswer answer, NodeOutput output)
    {
        foreach (var token in open.Tokens)
        {
            _callCount--;
            output.Answers.Add(new CallAnswer(token, answer, default));
        }

        open.Tokens.Clear();
    }

    /// <summary>A deletion in progress, and the calls that wait for it.</summary>
    private sealed class OpenDeletion(RouteDeletion deletion, CommandNumber mark)
    {
        public RouteDeletion Deletion { get; } = deletion;

        public CommandNumber Mark { get; } = mark;

        public List<ulong> Tokens { get; } = [];
    }

    /// <summary>A command that a deletion waits for: a fence that a node requested, or this node's decision.</summary>
    private sealed record DeletionCall(NodeId Asker, RouteFence? Fence)
    {
        public OpenDeletion? Decides { get; init; }
    }
}
