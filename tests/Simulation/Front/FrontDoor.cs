using System.Text;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Routing;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Routing;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Front;

/// <summary>Carries the calls of one node's grains. It has its own machine, so a crash of the node loses no call.
/// Checks the rule <c>level-call</c>: the grains send no call that the cluster's feature level forbids.</summary>
internal sealed class FrontDoor : ISimProcess, IVNodes, ISystemGroup, IPolls
{
    /// <summary>With such limits, a few dozen requests wait and are refused.</summary>
    public static readonly IntakeOptions Narrow = new()
    {
        Window = new RequestWindowOptions { SizeMin = 2, SizeFirst = 4, SizeMax = 8 },
        WaitingMax = 40,
    };

    private const long ProofPollUs = 10_000;

    /// <summary>A poll that is open for this much longer than it may wait has been lost with its node.</summary>
    private const long PollGraceMs = 500;

    private readonly FrontCluster _cluster;
    private readonly SimNode _home;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, TaskCompletionSource<JobAnswer>> _open = [];
    private readonly Dictionary<long, TaskCompletionSource<PollResult>> _polls = [];
    private long _lastPoll;
    private ulong _lastToken;
    private FeatureLevel _level = FeatureLevel.Floor;

    public FrontDoor(FrontCluster cluster, SimNode home, IntakeOptions limits)
    {
        _cluster = cluster;
        _home = home;
        _router = new SimRouter(cluster.Run, cluster.Plan, cluster.Draws.Next(), limits);
        _host = cluster.Run.AddOutsider(NodeSetup.FirstClient + home.Host.Address, this);
        Grains = new FrontGrains(cluster, this, home);
    }

    public FrontGrains Grains { get; }

    public bool LosesResponses { get; set; }

    public int Count => _cluster.Plan.Target.VNodeCount;

    /// <summary>The highest level that the node has known.</summary>
    public FeatureLevel Level => _level = _home.Core?.Engine.Level > _level ? _home.Core.Engine.Level : _level;

    public RouteTable? KnownRoutes => _home.Core?.Routes;

    public Task<JobAnswer> AskAsync(KeyedCall call) => Open(call, token => _router.Submit(_host, call, token));

    public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call) => AskAsync(GroupId.Of(vnode), call);

    public Task<JobAnswer> AskAsync(SystemCommand command) => AskAsync(GroupId.System, new SystemCall(command));

    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
        _router.Queue.MayBegin(database, count, bytes, out retryAfterMs);

    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls)
    {
        if (calls.Count == 0)
        {
            return Task.FromResult<JobAnswer[]>([]);
        }

        Prepare(calls.MaxBy(static call => call.LevelNeeded.Value)!);
        var done = new TaskCompletionSource<JobAnswer[]>();
        _router.Queue.Add(new JobBatch(calls, Count) { Level = Level, OnDone = done.SetResult }, _host.Clock.Mono);
        return done.Task;
    }

    public async Task<RouteTable?> RoutesAsync()
    {
        if (_home.Core is null)
        {
            return null;
        }

        var process = _home.Loop!;
        var proof = RouteProof.Begin(process);
        var endUs = _cluster.World.NowUs + (RouteProof.WaitMsMax * 1_000L);
        _home.Turn();
        while (_home.Loop == process && _cluster.World.NowUs < endUs)
        {
            if (_home.Core is { } core && proof.IsComplete(process))
            {
                return core.Routes;
            }

            await _cluster.Run.Tasks.DelayAsync(ProofPollUs);
        }

        return null;
    }

    public Task<long> UnfinishedAsync(RouteKey route) =>
        Task.FromResult(_cluster.Nodes.Sum(node => node.Core?.UnfinishedLed(route) ?? 0));

    public Task<DatabaseUse> UseAsync(string database)
    {
        var uses = _cluster.Nodes.ConvertAll(node => node.Core?.UseOf(Encoding.UTF8.GetBytes(database)) ?? default);
        return Task.FromResult(new DatabaseUse(uses.Sum(static use => use.Jobs), uses.Sum(static use => use.Bytes)));
    }

    public bool IsPullRoute(RouteKey key) => KnownRoutes is { } routes && routes.TryGet(key, out var route)
        && route.IsPull;

    public Task<PollResult> PullAsync(PollRequest poll, CancellationToken cancellation)
    {
        _cluster.Run.Tasks.RequireOwnThread();
        var result = new TaskCompletionSource<PollResult>();
        var call = new PollCall(_host.Address, ++_lastPoll, poll);
        _polls.Add(call.Number, result);
        _cluster.Run.Network.Send(_host, _home.Host.Address, SimNode.CallLane, [], call);
        _ = GiveUpAsync(call);
        return result.Task;
    }

    public void Start(in ProcessStart start) => OnTimer();

    public void OnMessage(in SimMessage message)
    {
        if (message.Attachment is PollAnswer polled)
        {
            EndPoll(polled.Call, polled.Answer);
        }
        else if (!LosesResponses)
        {
            _router.OnMessage(_host, message);
            OnTimer();
        }
    }

    public void OnTimer()
    {
        foreach (var result in _router.Advance(_host))
        {
            _open.Remove(result.Token, out var call);
            call!.SetResult(result.Answer);
        }

        _router.SetTimer(_host, long.MaxValue);
    }

    private async Task GiveUpAsync(PollCall call)
    {
        await _cluster.Run.Tasks.DelayAsync(1_000 * (call.Request.WaitMs + PollGraceMs));
        EndPoll(call, new JobAnswer(ErrorCode.Unavailable));
    }

    private void EndPoll(PollCall call, JobAnswer answer)
    {
        foreach (var job in (answer.Body as PulledJobs)?.Jobs ?? [])
        {
            _router.OnLeader(job.Group, job.From);
        }

        if (_polls.Remove(call.Number, out var result))
        {
            result.SetResult(new PollResult(answer));
        }
    }

    private Task<JobAnswer> AskAsync(GroupId group, GroupCall call) =>
        Open(call, token => _router.Submit(_host, group, call, token));

    private Task<JobAnswer> Open(GroupCall call, Action<ulong> submit)
    {
        Prepare(call);
        var answer = new TaskCompletionSource<JobAnswer>();
        _open.Add(++_lastToken, answer);
        submit(_lastToken);
        return answer.Task;
    }

    /// <summary>Checks a call, and asks for a turn of the router.</summary>
    private void Prepare(GroupCall call)
    {
        _cluster.Run.Tasks.RequireOwnThread();
        _cluster.Require(call.LevelNeeded <= Level, "level-call", $"a {call.GetType().Name} is sent at level {Level}");
        _host.SetTimerUs(_cluster.World.NowUs);
    }
}
