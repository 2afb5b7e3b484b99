using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Lateness;

/// <summary>Creates one route in a cluster without faults, and then its jobs.</summary>
internal abstract class RouteProducer : ISimProcess
{
    /// <summary>The time for the leaders to spread over the nodes, and for a worker to find the route.</summary>
    private const long SettleUs = 3_000_000;

    private readonly Route _route;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private ulong _sequence;
    private bool _hasRoute;
    private long _nextUs = SettleUs;

    protected RouteProducer(TimedCluster cluster, Route route)
    {
        Cluster = cluster;
        _route = route;
        _router = new SimRouter(cluster.Run, cluster.Plan, cluster.Draws.Next());
        _host = cluster.Run.AddOutsider(NodeSetup.FirstClient, this);
    }

    protected TimedCluster Cluster { get; }

    protected long NowUs => Cluster.World.NowUs;

    protected UnixMs Wall => _host.Clock.Wall;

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
            _nextUs = _hasRoute ? CreateJobs() : CreateRoute();
        }

        Step();
    }

    /// <returns>The time of the next call.</returns>
    protected abstract long CreateJobs();

    protected JobKey Create(string id, UnixMs due, LaneTerms lane)
    {
        var route = _route.Key;
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            RequestId = NextId(),
            Key = JobKey.Of(route.Database, route.Id, id),
            TriggerTime = due,
            Content = new JobContent { Route = route, Meta = new[] { (byte)Work.Quick }, Lane = lane },
        };
        _router.Submit(_host, request, _sequence);
        return request.Key;
    }

    /// <returns>The time of the next action.</returns>
    private long CreateRoute()
    {
        // A simulated node that is alone lacks replicas, and is never green.
        if (Cluster.Nodes.Count > 1 && !Cluster.IsGreen())
        {
            return NowUs + SettleUs;
        }

        var put = new PutRoute { Route = _route, RequestId = NextId() };
        _router.Submit(_host, GroupId.System, new SystemCall(put), _sequence);
        return long.MaxValue;
    }

    private RequestId NextId() => RequestId.Drawn(Cluster.World.Seed, ++_sequence);

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            if (!result.Answer.IsOk)
            {
                Cluster.World.Violate("refused-in-calm", $"a request is refused with {result.Answer.Code}");
            }

            _nextUs = _hasRoute ? _nextUs : NowUs + SettleUs;
            _hasRoute = true;
        }

        _router.SetTimer(_host, _nextUs);
    }
}
