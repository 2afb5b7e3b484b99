using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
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
    private const int ScheduleCount = 3;

    /// <summary>Enough for a hold on each node.</summary>
    private const int BadJobsPerNode = 25;

    private readonly TimedCluster _cluster;
    private readonly List<Target> _targets;
    private readonly List<Target> _plain;
    private readonly List<Target> _special;
    private readonly List<TimedSchedule> _schedules = [];
    private readonly LatenessChecker _checker;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, Action<JobAnswer>> _open = [];
    private ulong _sequence;
    private int _routeCount;
    private UnixMs _lastDue;
    private long _nextUs = 2_000_000;

    public TimedProducer(TimedCluster cluster, List<Target> targets, LatenessChecker checker)
    {
        _cluster = cluster;
        _targets = targets;
        _plain = targets.FindAll(static target => target.Kind == WebhookKind.Plain);
        _special = targets.FindAll(static target => target.Kind is not (WebhookKind.Plain or WebhookKind.Schedule));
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

    /// <summary>Creates schedules whose times are spread over a second.</summary>
    public void CreateSchedules()
    {
        for (var i = 0; i < ScheduleCount; i++)
        {
            var start = _host.Clock.Wall + DelayMs + _cluster.Draws.Below(1_000);
            var schedule = new TimedSchedule($"every-{i}", TargetOf(WebhookKind.Schedule).Route.Key, start);
            var put = new PutSchedule { Definition = schedule.Definition };
            var call = new ChangeSchedule { Key = schedule.Key, RequestId = NextId(), Command = put };
            _open.Add(_sequence, answer => OnScheduleCreated(schedule, answer));
            _router.Submit(_host, call, _sequence);
        }
    }

    /// <summary>Creates the jobs that their recipients always refuse. They are retried until the run ends.</summary>
    /// <remarks>No healthy job has their time. It could be found among them only by sending them all, and a recipient
    /// that accepts nothing must be spared.</remarks>
    public void CreateBadJobs()
    {
        var due = _lastDue + 1;
        for (var i = 0; i < BadJobsPerNode * _cluster.Nodes.Count; i++)
        {
            Submit(TargetOf(WebhookKind.BesideFailures), $"{WebhookKinds.Bad}-{i}", due, isExpected: false);
        }

        Submit(TargetOf(WebhookKind.BesideQuota), $"{{{WebhookKinds.Bad}}}job", due, isExpected: false);
    }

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
            _open.Add(_sequence, OnRouteCreated);
            _router.Submit(_host, GroupId.System, new SystemCall(put), _sequence);
            return long.MaxValue;
        }

        if (IsCreating)
        {
            var target = draws.Pick(_plain);
            Create(target.IsHoarding ? _plain[0] : target, 1 + draws.Index(BurstMax));
            Create(draws.Pick(_special), draws.Index(BurstMax));
            ExpectScheduledJobs();
        }

        return NowUs + draws.Between(10_000, 150_000);
    }

    private void Create(Target target, int count)
    {
        _lastDue = _host.Clock.Wall + DelayMs;
        for (var i = 0; i < count; i++)
        {
            var number = _sequence + 1;
            var id = target switch
            {
                { IsHoarding: true } => $"{{x}}{number}",
                { Kind: WebhookKind.BesideQuota } => $"{{{number}}}job",
                _ => $"{number}",
            };
            Submit(target, id, _lastDue, isExpected: !target.IsHoarding);
        }
    }

    private void Submit(Target target, string id, UnixMs due, bool isExpected)
    {
        var route = target.Route.Key;
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            RequestId = NextId(),
            Key = JobKey.Of(route.Database, route.Id, id),
            TriggerTime = due,
            Content = new JobContent
            {
                Route = route,
                Meta = new[] { (byte)Work.Quick },
                Lane = target.Kind == WebhookKind.BesideQuota ? new LaneTerms(Concurrency: 1) : default,
            },
        };
        _open.Add(_sequence, answer =>
        {
            if (answer.IsOk && isExpected)
            {
                _checker.Expect(request.Key, due, target);
            }
        });
        _router.Submit(_host, request, _sequence);
    }

    private void ExpectScheduledJobs()
    {
        foreach (var (key, due) in _schedules.SelectMany(each => each.TakeJobsBefore(_host.Clock.Wall + DelayMs)))
        {
            _checker.Expect(key, due, TargetOf(WebhookKind.Schedule));
        }
    }

    private void OnRouteCreated(JobAnswer answer)
    {
        _routeCount += answer.IsOk ? 1 : 0;
        _nextUs = NowUs + 50_000;
    }

    private void OnScheduleCreated(TimedSchedule schedule, JobAnswer answer)
    {
        if (!answer.IsOk)
        {
            _cluster.World.Violate("refused-in-calm", $"the schedule {schedule.Key} is refused with {answer.Code}");
        }

        _schedules.Add(schedule);
    }

    private Target TargetOf(WebhookKind kind) => _targets.Single(target => target.Kind == kind);

    private RequestId NextId() => RequestId.Drawn(_cluster.World.Seed, ++_sequence);

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            _open.Remove(result.Token, out var then);
            then!(result.Answer);
        }

        _router.SetTimer(_host, _nextUs);
    }
}
