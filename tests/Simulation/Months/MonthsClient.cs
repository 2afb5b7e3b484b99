using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Months;

/// <summary>Sends the requests of a run that spans months, while the cluster is healthy.</summary>
internal sealed class MonthsClient : ISimProcess
{
    private readonly World _world;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, Action<JobAnswer>> _open = [];
    private ulong _sequence;

    public MonthsClient(SimRun run, ClusterPlan plan)
    {
        _world = run.World;
        _router = new SimRouter(run, plan, run.World.Draws.Workload.Next());
        _host = run.AddOutsider(NodeSetup.FirstClient, this);
    }

    /// <summary>Whether each request has its response.</summary>
    public bool IsIdle => _open.Count == 0;

    public RequestId NextId() => RequestId.Drawn(_world.Seed, ++_sequence);

    /// <summary>Returns the check of a response that must be a success.</summary>
    public Action<JobAnswer> MustSucceed(string subject) => answer =>
    {
        if (!answer.IsOk)
        {
            _world.Violate("refused-in-calm", $"{subject} is refused with {answer.Code}");
        }
    };

    /// <summary>Sends a command that must succeed.</summary>
    public void Submit(SystemCommand command)
    {
        var call = new SystemCall(command with { RequestId = NextId() });
        Submit(GroupId.System, call, MustSucceed($"{command.Kind}"));
    }

    public void Submit(GroupId group, GroupCall call, Action<JobAnswer> then)
    {
        _open.Add(++_sequence, then);
        _router.Submit(_host, group, call, _sequence);
        Step();
    }

    public void Submit(KeyedCall call, Action<JobAnswer> then)
    {
        _open.Add(++_sequence, then);
        _router.Submit(_host, call, _sequence);
        Step();
    }

    public void Start(in ProcessStart start) => Step();

    public void OnTimer() => Step();

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(_host, message);
        Step();
    }

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            _open.Remove(result.Token, out var then);
            then!(result.Answer);
        }

        _router.SetTimer(_host, long.MaxValue);
    }
}
