using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Lateness;

/// <summary>Creates the routes, and then bursts of jobs that are due a little later.</summary>
internal sealed class TimedProducer : ISimProcess
{
    private const int DelayMs = 2_000;
    private const int BurstMax = 6;
    private readonly TimedCluster _cluster;
    private readonly List<Target> _targets;
    private readonly LatenessChecker _checker;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, (JobRequest Request, Target Target)> _open = [];
    private ulong _sequence;
    private int _routeCount;
    private long _nextUs = 2_000_000;

    public TimedProducer(TimedCluster cluster, List<Target> targets, LatenessChecker checker)
    {
        _cluster = cluster;
        _targets = targets;
        _checker = checker;
        _router = new SimRouter(cluster.Run, cluster.Plan, cluster.Draws.Next());
        _host = cluster.Run.AddOutsider(NodeSetup.FirstClient, this);
    }

    public bool HasRoutes => _routeCount == _targets.Count;

    public bool IsCreating { get; set; }

    private long NowUs => _cluster.World.NowUs;

    /// <summary>Gives the hoarding worker more jobs in one vnode than it can store claims for.</summary>
    public void CreateHoard() =>
        Create(_targets.Single(static target => target.IsHoarding), _cluster.Run.Swarm.VNodeClaimsMax + BurstMax);

    public void Start(in ProcessStart start) => Step();

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(_host, message);
        Step();
    }

    public void OnTimer()
    {
        if (NowUs >= _nextUs)
        {
            _nextUs = Act();
        }

        Step();
    }

    /// <returns>The time of the next action.</returns>
    private long Act()
    {
        var draws = _cluster.Draws;
        if (!HasRoutes)
        {
            var put = new PutRoute { Route = _targets[_routeCount].Route, RequestId = NextId() };
            _router.Submit(_host, GroupId.System, new SystemCall(put), _sequence);
            return long.MaxValue;
        }

        if (IsCreating)
        {
            var target = draws.Pick(_targets);
            Create(target.IsHoarding ? _targets[0] : target, 1 + draws.Index(BurstMax));
        }

        return NowUs + draws.Between(10_000, 150_000);
    }

    private void Create(Target target, int count)
    {
        var route = target.Route.Key;
        for (var i = 0; i < count; i++)
        {
            var request = new JobRequest
            {
                Kind = JobRequestKind.Create,
                RequestId = NextId(),
                Key = JobKey.Of(route.Database, route.Id, target.IsHoarding ? $"{{x}}{_sequence}" : $"{_sequence}"),
                TriggerTime = _host.Clock.Wall + DelayMs,
                Content = new JobContent { Route = route, Meta = new[] { (byte)Work.Quick } },
            };
            _open.Add(_sequence, (request, target));
            _router.Submit(_host, request, _sequence);
        }
    }

    private RequestId NextId() => RequestId.Drawn(_cluster.World.Seed, ++_sequence);

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            if (!_open.Remove(result.Token, out var open))
            {
                _routeCount += result.Answer.IsOk ? 1 : 0;
                _nextUs = NowUs + 50_000;
            }
            else if (result.Answer.IsOk && !open.Target.IsHoarding)
            {
                _checker.Expect(open.Request, open.Target);
            }
        }

        _router.SetTimer(_host, _nextUs);
    }
}
