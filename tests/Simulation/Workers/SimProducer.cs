using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Workers;

/// <summary>A client that creates the pull routes, and then creates and cancels their jobs.</summary>
public sealed class SimProducer(SimRun run, ClusterPlan plan, LeaseChecker checker) : ISimProcess
{
    /// <summary>So long after the faults, all nodes have the right time again.</summary>
    public const long SettledUs = 30_000_000;

    private const int PunctualCount = 8;
    private const long PunctualBeforeEndUs = 25_000_000;
    private readonly Draws _draws = run.World.Draws.Workers;
    private readonly SimRouter _router = new(run, plan, run.World.Draws.Workers.Next());
    private readonly ulong _process = run.World.Draws.Workers.Next();
    private readonly Dictionary<ulong, JobRequest> _open = [];
    private ulong _sequence;
    private int _routeCount;
    private int _jobCount;
    private int _punctualCount;
    private long _nextUs = 2_000_000;

    /// <summary>The client's machine.</summary>
    public SimHost Host { get; set; } = null!;

    /// <summary>The route whose jobs have one attempt. It has no limit.</summary>
    private static RouteKey Once => WorkPlan.Routes[1].Key;

    private long NowUs => run.World.NowUs;

    /// <inheritdoc/>
    public void Start(in ProcessStart start) => Step();

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(Host, message);
        Step();
    }

    /// <inheritdoc/>
    public void OnTimer()
    {
        if (NowUs >= _nextUs)
        {
            _nextUs = Act();
        }

        Step();
    }

    private static JobKey KeyOf(int number) => JobKey.Of(WorkPlan.Database, "tasks", $"task-{number}");

    /// <returns>The time of the next action.</returns>
    private long Act()
    {
        var punctualUs = run.Swarm.EndUs - PunctualBeforeEndUs;
        if (_routeCount < WorkPlan.Routes.Count)
        {
            var limit = _routeCount == 0 ? checker.Concurrency.Limit : 0;
            var route = WorkPlan.Routes[_routeCount] with { Concurrency = limit };
            var put = new PutRoute { Route = route, RequestId = NextId() };
            _router.Submit(Host, GroupId.System, new SystemCall(put), _sequence);
            return long.MaxValue;
        }

        if (NowUs >= punctualUs)
        {
            // On a route with a limit, a job may wait for a slot that another node has.
            Create(Work.Punctual, checker.Concurrency.Limit > 0 ? Once : DrawRoute(), delayMs: 500);
            return ++_punctualCount < PunctualCount ? NowUs + 830_000 : long.MaxValue;
        }

        var settledUs = run.Swarm.FaultsEndUs + SettledUs;
        if (NowUs >= settledUs)
        {
            Create(Work.Endless, Once, delayMs: 0);
            return punctualUs;
        }

        if (NowUs >= run.Swarm.FaultsEndUs - 30_000_000)
        {
            return settledUs;
        }

        if (_jobCount > 0 && _draws.Chance(1, 4))
        {
            var key = KeyOf(Math.Max(1, _jobCount - _draws.Index(8)));
            Submit(new JobRequest { Kind = JobRequestKind.Cancel, Key = key, RequestId = NextId() });
        }

        var delayMs = _draws.Between(0, 3_000);
        for (var count = _draws.Chance(1, 6) ? _draws.Between(2, 8) : 1; count > 0; count--)
        {
            Create(DrawWork(), DrawRoute(), delayMs);
        }

        return NowUs + _draws.Between(500_000, 6_000_000);
    }

    /// <summary>Endless jobs would keep the few slots of a limited route busy beyond the end of the run.</summary>
    private Work DrawWork() => _draws.Below(24) switch
    {
        < 5 => Work.Lasting,
        5 => Work.Deadly,
        6 when checker.Concurrency.Limit == 0 => Work.Endless,
        _ => Work.Quick,
    };

    private RouteKey DrawRoute() => _draws.Chance(1, 4) ? Once : WorkPlan.Routes[0].Key;

    private void Create(Work work, RouteKey route, long delayMs) => Submit(new JobRequest
    {
        Kind = JobRequestKind.Create,
        Key = KeyOf(++_jobCount),
        RequestId = NextId(),
        TriggerTime = new UnixMs(SimClock.EpochMs + ((NowUs + run.World.CommonClock.OffsetUs) / 1_000) + delayMs),
        Content = new JobContent
        {
            Route = route,
            Meta = new[] { (byte)work },
        },
    });

    private RequestId NextId() => RequestId.Drawn(_process, ++_sequence);

    private void Submit(JobRequest request)
    {
        _open.Add(_sequence, request);
        _router.Submit(Host, request, _sequence);
    }

    private void Step()
    {
        foreach (var result in _router.Advance(Host))
        {
            if (!_open.Remove(result.Token, out var request))
            {
                // A cluster refuses pull routes until all its nodes know them.
                _routeCount += result.Answer.IsOk ? 1 : 0;
                _nextUs = NowUs + 1_000_000;
            }
            else if (result.Answer.IsOk)
            {
                checker.Acknowledged(request.Key, result.Answer);
            }
        }

        _router.SetTimer(Host, _nextUs);
    }
}
