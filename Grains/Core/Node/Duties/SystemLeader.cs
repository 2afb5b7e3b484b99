using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>The leader's side of the system group: it runs the <see cref="PermitGranter"/>, and reports when a change
/// is in force on all nodes. While this node does not lead, the granter refuses all requests.</summary>
internal sealed class SystemLeader(NodeContext node) : Duty, IWaiterOwner
{
    private readonly ByteWriter _writer = new();
    private readonly GranterOutput _granted = new();
    private readonly Awaited<(Waiter Waiter, JobAnswer Answer)> _inForce = new();

    /// <summary>Null until the node has a replica of the system group.</summary>
    private PermitGranter? _granter;

    private bool _hasNews;

    /// <summary>How long a node has been silent, in ms; 0 unless this node leads the system group.</summary>
    public long SilentMs(NodeId other, MonoMs now) => _granter?.SilentMs(other, now) ?? 0;

    /// <inheritdoc cref="PermitGranter.RouteFloor"/>
    public CommandNumber RouteFloor(MonoMs now) => _granter!.RouteFloor(now);

    /// <inheritdoc cref="PermitGranter.OnRequest"/>
    public void OnRequest(PermitRequest request, MonoMs now) => _granter?.OnRequest(request, now);

    /// <inheritdoc cref="PermitGranter.OnRouteChanged"/>
    public void OnRouteChanged(RouteKey route) => _granter!.OnRouteChanged(route);

    /// <summary>Gives <paramref name="answer"/> to a waiter once an applied revision is in force on all nodes.
    /// <paramref name="fenceMs"/> is how long a silent node may still use an older revision. This node must lead.
    /// </summary>
    public void AwaitInForce(CommandNumber revision, long fenceMs, Waiter waiter, in JobAnswer answer, MonoMs now) =>
        _granter!.AwaitRevision(_inForce.Add((waiter, answer)), revision, now, fenceMs);

    public override bool HasWork(MonoMs now) => _hasNews;

    public override MonoMs NextDeadline(MonoMs now) =>
        _granter?.NextDeadline(now, node.Engine.IsResting) ?? MonoMs.Never;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        _hasNews = false;
        if (_granter is null)
        {
            return;
        }

        _granted.Clear();
        _granter.Advance(now, _granted);
        if (_granted.Proposal is { } proposal && !node.Proposer.TryPropose(proposal))
        {
            _granter.OnProposalRefused();
        }

        if (_granted.Raise is { } raise)
        {
            // If the proposal is refused or lost, the granter repeats it.
            node.Proposer.TryPropose(raise);
        }

        foreach (var read in _granted.Reads)
        {
            if (node.Reader.Begin(GroupId.System, new Waiter(this, read)) != ErrorCode.None)
            {
                _granter.OnRead(read, isConfirmed: false, now);
            }
        }

        foreach (var response in _granted.Responses)
        {
            Send(response, now, output);
        }

        foreach (var token in _granted.InForce)
        {
            if (_inForce.TryTake(token, out var deferred))
            {
                deferred.Waiter.Answer(deferred.Answer, now, output);
            }
        }
    }

    public override void OnOpened(GroupReplica replica)
    {
        if (replica.Machine is SystemStateMachine machine)
        {
            _granter = new PermitGranter(machine);
        }
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now) => _hasNews |= applied.Replica.Group.IsSystem;

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        if (replica.Group.IsSystem)
        {
            _granter!.OnElected(core.Term, now);
        }
    }

    /// <summary>Fails the calls that wait for a revision. Their commands took effect, but this node will not learn when
    /// they are in force everywhere. The callers retry at the next leader with the same request ids.</summary>
    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        if (!replica.Group.IsSystem)
        {
            return;
        }

        _granter!.OnDeposed();
        foreach (var (waiter, _) in _inForce.TakeAll())
        {
            waiter.Answer(new JobAnswer(ErrorCode.OutcomeUnknown), now, output);
        }
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind != NodeMessageKind.PermitRequest)
        {
            return null;
        }

        var error = PermitCodec.TryRead(message.Body.Span, out PermitRequest? request);
        if (request is not null)
        {
            OnRequest(request, now);
        }

        return error;
    }

    /// <summary>Handles the result of a read by which the granter confirms that this node leads.</summary>
    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        _hasNews = true;
        _granter!.OnRead(token, answer.IsOk, now);
    }

    private void Send(PermitResponse response, MonoMs now, NodeOutput output)
    {
        if (response.Node == node.Self)
        {
            node.KnownRoutes.TakeResponse(response, now);
            return;
        }

        _writer.Clear();
        PermitCodec.Write(_writer, response);
        node.Messenger.Post(response.Node, NodeMessageKind.PermitResponse, _writer.WrittenMemory, output);
    }
}
