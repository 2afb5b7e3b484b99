using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Routes;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <content>The system group: routes, leases, and the calls that change routes.</content>
public sealed partial class NodeCore
{
    private readonly ByteWriter _writer = new();
    private readonly GranterOutput _granted = new();
    private readonly Dictionary<ulong, AwaitedChange> _inForce = [];
    private readonly Dictionary<ulong, SystemCommandKind> _systemCalls = [];
    private LeaseGranter? _granter;
    private ulong _nextInForce;
    private readonly List<RouteKey> _raisedRoutes = [];
    private bool _hasSystemNews;

    public RouteTable Routes { get; }

    /// <summary>Decides which routes this node may send by at the moment.</summary>
    public RouteGate Gate { get; }

    /// <summary>The state machine of the local system group replica; null before it is opened.</summary>
    public SystemStateMachine? SystemMachine => Find(GroupId.System)?.Machine as SystemStateMachine;

    /// <summary>How long a node has been silent, in ms; 0 unless this node leads the system group.</summary>
    public long SilentMs(NodeId node, MonoMs now) => _granter?.SilentMs(node, now) ?? 0;

    /// <summary>Timestamps and proposes a command for the system group. See <see cref="Call"/> for the token.</summary>
    public void CallSystem(ulong token, SystemCommand command, MonoMs now, NodeOutput output)
    {
        var core = Engine.Find(GroupId.System);
        if (core is null || core.Role != RaftRole.Leader || !TryTime(GroupId.System, now, out var time))
        {
            AnswerNotLeader(token, core, output);
            return;
        }

        // The calling node may have applied the new feature level before this node.
        if (command.LevelNeeded > Engine.Level)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Overloaded), default));
            return;
        }

        var timed = command with { Time = time, RoutesMax = _options.Databases.RoutesMax };
        if (SystemCommandCodec.TryDecode(SystemCommandCodec.Encode(timed), out _) != ErrorCode.None)
        {
            // A field is out of range. In the log, this command would stop every replica.
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.InvalidRequest), default));
            return;
        }

        var status = ProposeSystem(timed, out var index);
        if (status != ProposeStatus.Accepted)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Overloaded), default));
            return;
        }

        _callCount++;
        _systemCalls[token] = command.Kind;
        Find(GroupId.System)!.Proposed.Add(index, core.Term, new Waiter(WaiterKind.Client, token));
    }

    /// <summary>
    /// Holds the response to a route change, pause or deletion until no node can claim or send by the old revision. A
    /// deletion must also be decided. A new route has no old revision and a resume revokes nothing, so neither waits. A
    /// change of an API key waits until every node knows the new key, or no node accepts the deleted one.
    /// </summary>
    private bool TryHoldAnswer(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var isHeldKind = _systemCalls.Remove(token, out var kind)
            && (kind is SystemCommandKind.PauseRoute or SystemCommandKind.MarkRouteDeleting
                    or SystemCommandKind.PatchRoute or SystemCommandKind.PutDatabase
                    or SystemCommandKind.RestoreRoute or SystemCommandKind.CreateKey or SystemCommandKind.DeleteKey
                || (kind == SystemCommandKind.PutRoute && !answer.IsNew));
        if (!isHeldKind || !answer.IsOk)
        {
            return false;
        }

        if (Find(GroupId.System) is not { ArmedTerm.Value: > 0 })
        {
            _callCount--;
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.OutcomeUnknown), default));
            return true;
        }

        if (kind == SystemCommandKind.MarkRouteDeleting && TryHoldDelete(token, answer))
        {
            return true;
        }

        var isOfKeys = kind is SystemCommandKind.CreateKey or SystemCommandKind.DeleteKey;
        AwaitInForce(
            new AwaitedChange(token, answer, null),
            answer.Version,
            now,
            isOfKeys ? ApiKeyLimits.FenceMs : LeaseTiming.FenceMs);
        return true;
    }

    private void AwaitInForce(AwaitedChange change, CommandNumber revision, MonoMs now, long fenceMs)
    {
        _inForce.Add(++_nextInForce, change);
        _granter!.AwaitRevision(_nextInForce, revision, now, fenceMs);
    }

    private IStateMachine LoadMachine(GroupId group, IRowStore store)
    {
        if (!group.IsSystem)
        {
            return JobStateMachine.Load(store, _options.Jobs);
        }

        var machine = SystemStateMachine.Load(store, _options.System);
        _granter = new LeaseGranter(machine);
        CopyRoutes(machine);
        Engine.TryFollow(machine.Level);
        return machine;
    }

    /// <summary>Never moves the route table backwards. A rebuilt replica starts empty, and copying its table would
    /// leave the node without routes while it might still count as confirmed.</summary>
    private void CopyRoutes(SystemStateMachine machine)
    {
        if (machine.Routes.Revision > Routes.Revision)
        {
            Routes.Follow(machine.Routes);
        }
    }

    private void OnSystemApplied(GroupReplica replica, RaftCore core, MonoMs now)
    {
        _hasSystemNews = true;
        var machine = (SystemStateMachine)replica.Machine;
        var before = Routes.Revision;
        CopyRoutes(machine);
        Engine.TryFollow(machine.Level);
        if (Routes.Revision != before)
        {
            // A call may be waiting for this revision, so spread the commit and confirm the revision at once.
            Engine.Beat(GroupId.System);
            Gate.AskSoon();
            foreach (var route in machine.ChangedRoutes)
            {
                Trigger.OnRouteChanged(route, now);
                _granter!.OnRouteChanged(route);
            }
        }

        if (replica.ArmedTerm != core.Term && MayArm(replica, core))
        {
            replica.ArmedTerm = core.Term;
            _granter!.OnElected(core.Term, now);
            BeginDeletions(machine, now);
        }
        else if (replica.ArmedTerm.Value > 0 && Routes.Revision != before)
        {
            BeginDeletions(machine, now);
        }
    }

    /// <summary>Proposes a system command. The cluster must have reached the feature level that it needs.</summary>
    private ProposeStatus ProposeSystem(SystemCommand command, out LogIndex index)
    {
        Invariant.Require(command.LevelNeeded <= Engine.Level);
        return Engine.Propose(GroupId.System, SystemCommandCodec.Encode(command), out index);
    }

    private void AdvanceSystem(MonoMs now, NodeOutput output)
    {
        _hasSystemNews = false;
        if (Gate.TakeRequest(now) is { } request)
        {
            SendRequest(request, now, output);
        }

        if (_granter is null)
        {
            _fenceMessages.MoveTo(output.Messages);
            return;
        }

        _granted.Clear();
        _granter.Advance(now, _granted);
        if (_granted.Proposal is { } proposal
            && ProposeSystem(proposal, out _) != ProposeStatus.Accepted)
        {
            _granter.OnProposalRefused();
        }

        if (_granted.Raise is { } raise)
        {
            // If the proposal is refused or lost, the granter repeats it.
            ProposeSystem(raise, out _);
        }

        foreach (var read in _granted.Reads)
        {
            if (Engine.RequestRead(GroupId.System, ++_nextRead) == ReadStatus.Accepted)
            {
                _reads.Add(_nextRead, new PendingRead(read, GroupId.System, IsOfGranter: true));
            }
            else
            {
                _granter.OnRead(read, isConfirmed: false, now);
            }
        }

        foreach (var response in _granted.Responses)
        {
            SendResponse(response, now, output);
        }

        AnswerInForce(output);
        AdvanceDeletions(now, output);
    }

    private void AnswerInForce(NodeOutput output)
    {
        foreach (var awaited in _granted.InForce)
        {
            if (_inForce.Remove(awaited, out var held))
            {
                held.Deletion?.Deletion.OnInForce();
                AnswerAwaited(held, held.Answer, output);
            }
        }
    }

    private void AnswerAwaited(AwaitedChange held, in JobAnswer answer, NodeOutput output)
    {
        if (held.Deletion is null)
        {
            _callCount--;
            output.Answers.Add(new CallAnswer(held.Token, answer, default));
        }
    }

    /// <summary>Fails the calls that wait for a revision. Their commands took effect, but this node will not learn when
    /// they are in force everywhere. The callers retry at the next leader with the same request ids.</summary>
    private void OnSystemLeadingEnded(NodeOutput output)
    {
        _granter?.OnDeposed();
        foreach (var held in _inForce.Values)
        {
            AnswerAwaited(held, new JobAnswer(ErrorCode.OutcomeUnknown), output);
        }

        _inForce.Clear();
        EndDeletions(output);
    }

    /// <summary>A change that a call or a deletion waits for, until it is in force on all nodes.</summary>
    private sealed record AwaitedChange(ulong Token, JobAnswer Answer, OpenDeletion? Deletion);

    private void SendRequest(LeaseRequest request, MonoMs now, NodeOutput output)
    {
        request = request with { LevelMax = Engine.LevelMax };
        var core = Engine.Find(GroupId.System);
        if (core is null || !core.Configuration.TryGet(core.Leader, out var leader))
        {
            Gate.OnLeaderUnknown();
            return;
        }

        if (leader.Node == Self)
        {
            _granter!.OnRequest(request, now);
            return;
        }

        _writer.Clear();
        LeaseCodec.Write(_writer, request);
        Post(NodeMessageKind.LeaseRequest, leader.Node, output);
    }

    private void SendResponse(LeaseResponse response, MonoMs now, NodeOutput output)
    {
        if (response.Node == Self)
        {
            TakeResponse(response, now);
            return;
        }

        _writer.Clear();
        LeaseCodec.Write(_writer, response);
        Post(NodeMessageKind.LeaseResponse, response.Node, output);
    }

    private void Post(NodeMessageKind kind, NodeId to, NodeOutput output) =>
        output.Messages.Add(Wrap(to, kind, GroupId.System, _writer.WrittenMemory));

    private void TakeResponse(LeaseResponse response, MonoMs now)
    {
        Gate.OnResponse(response, now);
        _raisedRoutes.Clear();
        Gate.TakeRaised(_raisedRoutes);
        foreach (var route in _raisedRoutes)
        {
            Trigger.OnRouteChanged(route, now);
        }
    }
}
