using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Sizes;

/// <summary>A node with its own router, as in the product. It reports its work to a <see cref="Traffic"/>.</summary>
/// <remarks>In other runs a turn takes no time, so each input gets its own. Here the inputs that arrive during a turn
/// share the next one, as they do on a real thread.</remarks>
internal sealed class MeteredNode : ISimProcess
{
    private const int TurnUs = 250;

    private readonly World _world;
    private readonly SimRouter _router;
    private readonly Traffic _traffic;
    private readonly Dictionary<ulong, Action<JobAnswer>> _open = [];
    private ulong _lastToken;
    private long _busyUntilUs;

    public MeteredNode(SimRun run, ClusterPlan plan, SimNode node, Traffic traffic)
    {
        _world = run.World;
        _router = new SimRouter(run, plan, _world.Draws.Workload.Next());
        _traffic = traffic;
        Node = node;
        node.TryBeginTurn = TryBeginTurn;
    }

    public SimNode Node { get; }

    /// <summary>Takes a client's request for a job.</summary>
    public void Submit(KeyedCall call, Action<JobAnswer> onAnswer)
    {
        _open.Add(++_lastToken, onAnswer);
        _router.Submit(Node.Host, call, _lastToken);
        Node.Turn();
    }

    /// <summary>Takes a client's request for the system group.</summary>
    public void Submit(SystemCall call, Action<JobAnswer> onAnswer)
    {
        _open.Add(++_lastToken, onAnswer);
        _router.Submit(Node.Host, GroupId.System, call, _lastToken);
        Node.Turn();
    }

    public void Start(in ProcessStart start) => Node.Start(start);

    public void Crash(CrashKind kind) => Node.Crash(kind);

    public void OnTimer() => Node.OnTimer();

    public void OnWork(int kind, long argument, object? payload) => Node.OnWork(kind, argument, payload);

    public void OnSyncDone(in SyncDone done)
    {
        _traffic.SyncCount++;
        Node.OnSyncDone(done);
    }

    public void OnMessage(in SimMessage message)
    {
        _traffic.OnArrival(Node.Host.Address, message);
        if (message.Attachment is ClientAnswer)
        {
            _router.OnMessage(Node.Host, message);
            Node.Turn();
        }
        else
        {
            // The network reuses the bytes, possibly before the next turn.
            Node.OnMessage(message with { Bytes = message.Bytes.ToArray() });
        }
    }

    private bool TryBeginTurn()
    {
        if (_world.NowUs < _busyUntilUs)
        {
            Node.Host.SetTimerUs(_busyUntilUs);
            return false;
        }

        _busyUntilUs = _world.NowUs + TurnUs;
        _traffic.TurnCount++;
        foreach (var result in _router.Advance(Node.Host))
        {
            _open.Remove(result.Token, out var onAnswer);
            onAnswer!(result.Answer);
        }

        return true;
    }
}
