using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The product's intake and router on a client's machine, behind the same bad network as the nodes. Each call
/// and reply passes through <see cref="CallCodec"/>.</summary>
public sealed class SimRouter
{
    private static readonly Counter Refused = Counter.Reach("requests refused by the intake");
    private readonly SimRun _run;
    private readonly ClusterPlan _plan;
    private readonly LeaderCache _leaders;
    private readonly List<RouterResult> _results = [];
    private readonly ByteWriter _writer = new();
    private readonly ulong _epoch;
    private ShardMap _map;

    /// <summary>Makes a router. It ignores the responses to routers with another seed.</summary>
    public SimRouter(SimRun run, ClusterPlan plan, ulong seed, IntakeOptions? limits = null)
    {
        _run = run;
        _plan = plan;
        _map = plan.Target;
        _epoch = seed;
        _leaders = new LeaderCache(_map);
        Queue = new QueuedRouter<ulong>(limits ?? new IntakeOptions(), _leaders, seed);
    }

    /// <summary>The product's part, which also takes batches.</summary>
    public QueuedRouter<ulong> Queue { get; }

    /// <summary>Submits a call for the vnode of its key.</summary>
    public void Submit(SimHost host, KeyedCall call, ulong token)
    {
        if (!Queue.TryAdd(call, token, host.Clock.Mono))
        {
            _run.World.Count(Refused);
            Queue.Results.Add((token, new JobAnswer(ErrorCode.Overloaded)));
        }
    }

    /// <summary>Submits a call for a group.</summary>
    public void Submit(SimHost host, GroupId group, GroupCall call, ulong token) =>
        Queue.Submit(group, call, token, host.Clock.Mono);

    /// <inheritdoc cref="LeaderCache.OnLeader"/>
    public void OnLeader(GroupId group, NodeId node) => _leaders.OnLeader(group, node);

    /// <summary>Handles a node's response.</summary>
    public void OnMessage(SimHost host, in SimMessage message)
    {
        var (call, answer, leader) = (ClientAnswer)message.Attachment!;
        if (call.Epoch == _epoch)
        {
            Queue.OnAnswer(call.TryId, Recode(new CallReply(answer, leader)), host.Clock.Mono);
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

        Queue.Advance(host.Clock.Mono);
        foreach (var send in Queue.Sends)
        {
            var call = new ClientCall(host.Address, _epoch, send.TryId, send.Group, Recode(send.Call));
            _run.Network.Send(host, send.Node.Value, SimNode.CallLane, [], call);
        }

        _results.Clear();
        Queue.Results.ForEach(result => _results.Add(new RouterResult(result.Caller, result.Answer)));
        Queue.Results.Clear();
        return _results;
    }

    /// <summary>Sets the machine's timer to the router's next deadline, or to the client's if that is earlier.
    /// </summary>
    public void SetTimer(SimHost host, long clientUs) => host.SetTimerUs(Math.Min(NextUs(host), clientUs));

    private long NextUs(SimHost host)
    {
        var deadline = Queue.NextDeadline;
        var hasWork = Queue.Results.Count > 0 || deadline <= host.Clock.Mono;
        return hasWork ? _run.World.NowUs : host.Clock.TrueUsAt(deadline);
    }

    private GroupCall Recode(GroupCall call)
    {
        _writer.Clear();
        CallCodec.Write(_writer, call);
        return CallCodec.ReadCall(_writer.Written.ToArray(), FeatureLevel.Newest)
            ?? throw new InvariantViolationException($"a {call.GetType().Name} cannot be decoded");
    }

    private CallReply Recode(in CallReply reply)
    {
        _writer.Clear();
        CallCodec.Write(_writer, reply);
        return CallCodec.ReadReply(_writer.Written.ToArray())
            ?? throw new InvariantViolationException($"a reply with {reply.Answer.Code} cannot be decoded");
    }
}
