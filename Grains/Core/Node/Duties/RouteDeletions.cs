using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>The system group's leader completes every marked deletion of a route, even one that an earlier leader
/// marked. The leaders of vnodes help it through their <see cref="FenceRequests"/>.</summary>
internal sealed class RouteDeletions : Duty, IWaiterOwner
{
    private readonly NodeContext _node;
    private readonly SystemLeader _leader;
    private readonly FenceRequests _fences;
    private readonly List<OpenDeletion> _deletions = [];

    /// <summary>A deletion waits for its decision to be applied, or for a revision to be in force.</summary>
    private readonly Awaited<(OpenDeletion Open, bool IsDecision)> _awaited = new();

    private readonly List<RouteDeletionStep> _steps = [];
    private readonly List<VNodeId> _vnodesToFence = [];
    private readonly List<NodeId> _peers = [];
    private readonly ByteWriter _writer = new();
    private CommandNumber _lookedAtRevision;
    private bool _hasNews;

    public RouteDeletions(NodeContext node, SystemLeader leader)
    {
        _node = node;
        _leader = leader;
        _fences = new FenceRequests(node, TakeFenced);
    }

    public override bool MayRest => _deletions.Count == 0;

    /// <summary>Defers the open call that marked a route until the deletion is decided.</summary>
    /// <returns>False if no deletion with this mark is in progress.</returns>
    public bool TryDefer(ulong token, CommandNumber mark)
    {
        if (_deletions.Find(open => open.Mark == mark) is not { } found)
        {
            return false;
        }

        found.Tokens.Add(token);
        return true;
    }

    public override bool HasWork(MonoMs now) => _hasNews || _fences.HasNews;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        _hasNews = false;
        _fences.SendReports(output);
        if (_deletions.Count == 0 || !_node.Clock.TryNow(GroupId.System, now, out var time))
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

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (applied.Replica is { Machine: SystemStateMachine machine, ArmedTerm.Value: > 0 }
            && _node.Routes.Revision != _lookedAtRevision)
        {
            BeginDeletions(machine, now);
        }
    }

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        if (replica.Machine is SystemStateMachine machine)
        {
            BeginDeletions(machine, now);
        }
    }

    /// <summary>The next leader resumes from the marks, and the waiting callers retry there.</summary>
    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        if (!replica.Group.IsSystem)
        {
            return;
        }

        foreach (var open in _deletions)
        {
            AnswerDeletion(open, new JobAnswer(ErrorCode.OutcomeUnknown), output);
        }

        _deletions.Clear();
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind is not (NodeMessageKind.FenceRequest or NodeMessageKind.FenceResponse))
        {
            return null;
        }

        var error = RouteFence.TryRead(message.Body.Span, out var fence);
        if (fence is null)
        {
            return error;
        }

        if (message.Kind == NodeMessageKind.FenceRequest)
        {
            _fences.FenceLed(message.From, fence, now, output);
        }
        else
        {
            TakeFenced(fence);
        }

        return error;
    }

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var (open, isDecision) = _awaited.Take(token);
        if (isDecision)
        {
            OnDecision(open, answer);
        }
        else if (answer.IsOk)
        {
            open.Deletion.OnInForce();
        }
    }

    /// <summary>Starts a deletion for each applied mark that has none yet.</summary>
    private void BeginDeletions(SystemStateMachine machine, MonoMs now)
    {
        _lookedAtRevision = _node.Routes.Revision;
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
        var deletion = new RouteDeletion(route, request, _node.Options.VNodeCount, now);
        var next = new OpenDeletion(deletion, route.Revision);
        if (_deletions.Find(open => open.Deletion.Route == route.Key) is { } replaced)
        {
            next.Tokens.AddRange(replaced.Tokens);
            _deletions.Remove(replaced);
        }

        _deletions.Add(next);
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
                    var waiter = new Waiter(this, _awaited.Add((open, IsDecision: false)));
                    _leader.AwaitInForce(step.Revision, PermitTiming.FenceMs, waiter, default, now);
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
            Floor = _leader.RouteFloor(now),
        };
        Invariant.Require(asked.Revision == open.Mark);
        _fences.FenceLed(_node.Self, asked, now, output);
        _writer.Clear();
        asked.Write(_writer);
        _node.Messenger.FindPeers(_peers);
        foreach (var peer in _peers)
        {
            _node.Messenger.Post(peer, NodeMessageKind.FenceRequest, _writer.WrittenMemory, output);
        }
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
            if (vnode.Value < _node.Options.VNodeCount)
            {
                var answer = new JobAnswer(fenced.Code) { UnfinishedCount = fenced.UnfinishedCount };
                open.Deletion.OnFenced(vnode, answer);
                _hasNews = true;
            }
        }
    }

    /// <summary>If the proposal is refused or lost, the deletion repeats it.</summary>
    private void ProposeDecision(OpenDeletion open, SystemCommand command)
    {
        var token = _awaited.Add((open, IsDecision: true));
        if (!_node.Proposer.TryPropose(command, new Waiter(this, token)))
        {
            _awaited.Remove(token);
        }
    }

    private void OnDecision(OpenDeletion open, in JobAnswer answer)
    {
        _hasNews = true;
        var isApplied = answer.Code is not (ErrorCode.ProposalLost or ErrorCode.OutcomeUnknown);
        if (isApplied && _deletions.Contains(open))
        {
            open.Deletion.OnDecided(answer);
        }
    }

    private void AnswerDeletion(OpenDeletion open, in JobAnswer answer, NodeOutput output)
    {
        foreach (var token in open.Tokens)
        {
            _node.Calls.Answer(token, answer, output);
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
}
