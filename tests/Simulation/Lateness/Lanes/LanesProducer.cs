using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Lateness.Lanes;

/// <summary>Creates the route, and then a steady stream of jobs for the healthy lanes. After a calm time, each bad lane
/// gets a job. These are due together, or within a second.</summary>
internal sealed class LanesProducer : ISimProcess
{
    private const int EveryMs = 15;
    private const int DelayMs = 1_000;
    private const int CalmCount = 300;

    /// <summary>The trouble outlasts the timeouts of the first requests, and the start of their retries. No
    /// healthy lane gets two jobs during it, so a late job blocks no other one.</summary>
    private const int JobCount = CalmCount + 900;

    /// <summary>The time for the leaders to spread over the nodes, and for the worker to find the route.</summary>
    private const long SettleUs = 3_000_000;

    private readonly TimedCluster _cluster;
    private readonly LaneCase _case;
    private readonly LanesChecker _checker;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private ulong _sequence;
    private bool _hasRoute;
    private int _jobCount;
    private long _nextUs = SettleUs;

    public LanesProducer(TimedCluster cluster, LaneCase laneCase, LanesChecker checker)
    {
        _cluster = cluster;
        _case = laneCase;
        _checker = checker;
        _router = new SimRouter(cluster.Run, cluster.Plan, cluster.Draws.Next());
        _host = cluster.Run.AddOutsider(NodeSetup.FirstClient, this);
    }

    private long NowUs => _cluster.World.NowUs;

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

    /// <returns>The time of the next action.</returns>
    private long CreateRoute()
    {
        if (!_cluster.IsGreen())
        {
            return NowUs + SettleUs;
        }

        var put = new PutRoute { Route = _case.Route, RequestId = NextId() };
        _router.Submit(_host, GroupId.System, new SystemCall(put), _sequence);
        return long.MaxValue;
    }

    /// <returns>The time of the next action.</returns>
    private long CreateJobs()
    {
        if (_jobCount == JobCount)
        {
            _checker.Finish();
            return long.MaxValue;
        }

        var due = _host.Clock.Wall + DelayMs;
        if (_jobCount == CalmCount)
        {
            CreateBadJobs(due);
        }

        var lane = _jobCount % (LaneCase.LaneCount - _case.BadCount);
        _checker.Expect(Create($"{{{lane}}}{_jobCount}", due), due, isCalm: _jobCount < CalmCount);
        _jobCount++;
        return NowUs + (1_000 * (_jobCount == JobCount ? 2 * DelayMs : EveryMs));
    }

    /// <summary>They are due after the last calm job has had its time to arrive.</summary>
    private void CreateBadJobs(UnixMs due)
    {
        var round = _cluster.World.Seed / (ulong)LaneCase.All.Count;
        var spreadMs = round % 3 == 1 ? 1_000 : 1;
        for (var lane = 0; lane < _case.BadCount; lane++)
        {
            Create($"{{{WebhookKinds.Bad}{lane}}}job", due + (DelayMs / 2) + _cluster.Draws.Below(spreadMs));
        }
    }

    private JobKey Create(string id, UnixMs due)
    {
        var route = _case.Route.Key;
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            RequestId = NextId(),
            Key = JobKey.Of(route.Database, route.Id, id),
            TriggerTime = due,
            Content = new JobContent { Route = route, Meta = new[] { (byte)Work.Quick }, Lane = new LaneTerms(1) },
        };
        _router.Submit(_host, request, _sequence);
        return request.Key;
    }

    private RequestId NextId() => RequestId.Drawn(_cluster.World.Seed, ++_sequence);

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            if (!result.Answer.IsOk)
            {
                _cluster.World.Violate("refused-in-calm", $"a request is refused with {result.Answer.Code}");
            }

            _nextUs = _hasRoute ? _nextUs : NowUs + SettleUs;
            _hasRoute = true;
        }

        _router.SetTimer(_host, _nextUs);
    }
}
