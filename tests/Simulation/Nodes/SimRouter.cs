using TimeMachine.Core.Calls;
using TimeMachine.Core.Routing;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The product's router on a client's machine, behind the same bad network as the nodes.</summary>
public sealed class SimRouter
{
    private readonly SimRun _run;
    private readonly ClusterPlan _plan;
    private readonly LeaderCache _leaders;
    private readonly Router _router;
    private readonly RouterOutput _output = new();
    private readonly ulong _epoch;
    private ShardMap _map;

    /// <summary>Makes a router. It ignores the responses to routers with another seed.</summary>
    public SimRouter(SimRun run, ClusterPlan plan, ulong seed)
    {
        (_run, _plan, _map, _epoch) = (run, plan, plan.Target, seed);
        _leaders = new LeaderCache(_map);
        _router = new Router(new RouterOptions(), _leaders, seed);
    }

    /// <summary>Submits a call for the vnode of its key.</summary>
    public void Submit(SimHost host, KeyedCall call, ulong token) => _router.Submit(call, host.Clock.Mono, token);

    /// <summary>Submits a call for a group.</summary>
    public void Submit(SimHost host, GroupId group, GroupCall call, ulong token) =>
        _router.Submit(group, call, host.Clock.Mono, token);

    /// <inheritdoc cref="LeaderCache.OnLeader"/>
    public void OnLeader(GroupId group, NodeId node) => _leaders.OnLeader(group, node);

    /// <summary>Handles a node's response.</summary>
    public void OnMessage(SimHost host, in SimMessage message)
    {
        var (call, answer, leader) = (ClientAnswer)message.Attachment!;
        if (call.Epoch == _epoch)
        {
            _router.OnAnswer(call.TryId, new CallReply(answer, leader), host.Clock.Mono);
        }
    }

    /// <summary>Reads the plan and sends the tries that are due.</summary>
    /// <returns>The results. The next call reuses the list.</returns>
    public List<RouterResult> Advance(SimHost host)
    {
        if (!ReferenceEquals(_map, _plan.Target))
        {
            _leaders.OnMap(_map = _plan.Target);
        }

        _output.Clear();
        _router.Advance(host.Clock.Mono, _output);
        foreach (var send in _output.Sends)
        {
            var call = new ClientCall(host.Address, _epoch, send.TryId, send.Group, send.Call);
            _run.Network.Send(host, send.Node.Value, SimNode.CallLane, [], call);
        }

        return _output.Results;
    }

    /// <summary>Sets the machine's timer to the router's next deadline, or to the client's if that is earlier.
    /// </summary>
    public void SetTimer(SimHost host, long clientUs)
    {
        var deadline = _router.NextDeadline;
        var routerUs = deadline == MonoMs.Never ? long.MaxValue
            : deadline <= host.Clock.Mono ? _run.World.NowUs
            : host.Clock.TrueUsAt(deadline);
        host.SetTimerUs(Math.Min(Math.Max(routerUs, _run.World.NowUs), clientUs));
    }
}
