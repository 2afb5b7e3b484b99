using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Sizes;

/// <summary>Creates timers at random moments. A tenth is moved, eight tenths are cancelled, and the rest is triggered.
/// Each request goes to a random node.</summary>
internal sealed class TimerLoad(SizedCluster cluster, LoadShape shape) : IEventTarget
{
    /// <summary>The time until a timer is due, or is cancelled.</summary>
    private const int LifeMs = 500;

    private const int DistantMs = 3_600_000;
    private const int ConcurrencyLimit = 1_000;

    private readonly World _world = cluster.Run.World;
    private readonly Draws _draws = cluster.Run.World.Draws.Workload;
    private readonly byte[] _meta = new byte[200];
    private readonly List<Route> _routes = [];
    private readonly Dictionary<string, long> _dueUs = [];
    private ulong _lastRequest;
    private long _timerCount;

    public int Address => -20;

    /// <summary>The creates, moves and cancels that have succeeded. Any other result ends the run.</summary>
    public long ChangeCount { get; private set; }

    public void OnEvent(in SimEvent simEvent) => ((Action)simEvent.Payload!)();

    public long LatenessMsOf(SendRecord webhook) => (webhook.StartUs - _dueUs[webhook.Info.Key]) / 1_000;

    /// <summary>Creates the routes, and then starts the timers.</summary>
    public void Begin()
    {
        for (var number = 0; number < Math.Max(1, shape.LimitedRouteCount); number++)
        {
            var put = new PutRoute { Route = RouteOf(number), RequestId = NextId() };
            cluster.Nodes[0].Submit(new SystemCall(put), answer =>
            {
                Check(answer);
                _routes.Add(put.Route);
            });
        }

        while (_routes.Count < Math.Max(1, shape.LimitedRouteCount))
        {
            cluster.RunFor(100);
        }

        After(0, CreateNext);
    }

    /// <summary>A route's rate is twice what its webhooks need.</summary>
    private Route RouteOf(int number)
    {
        var route = WebhookKinds.Hook($"timeouts-{number}");
        if (shape.LimitedRouteCount == 0)
        {
            return route;
        }

        var webhooksPerSecond = shape.TimersPerSecond / 5.0 / shape.LimitedRouteCount;
        return route with { Concurrency = ConcurrencyLimit, RatePerSecond = (int)Math.Ceiling(2 * webhooksPerSecond) };
    }

    private void CreateNext()
    {
        After(_draws.Below(2_000_000 / shape.TimersPerSecond + 1), CreateNext);
        var route = _draws.Pick(_routes).Key;
        var key = JobKey.Of(route.Database, "orders", $"order-{++_timerCount:D10}");
        var tenth = _timerCount % 10;
        var create = RequestOf(JobRequestKind.Create, key) with
        {
            DelayMs = tenth == 0 ? LifeMs : DistantMs,
            Content = new JobContent { Route = route, Meta = _meta },
        };
        Submit(create);
        if (tenth <= 1)
        {
            _dueUs.Add(key.ToString(), NodeSetup.EpochUs + _world.NowUs + (LifeMs * 1_000));
        }

        if (tenth == 1)
        {
            After(LifeMs * 500, () => Submit(RequestOf(JobRequestKind.Move, key) with { DelayMs = LifeMs / 2 }));
        }
        else if (tenth > 1)
        {
            After(LifeMs * 1_000, () => Submit(RequestOf(JobRequestKind.Cancel, key)));
        }
    }

    private JobRequest RequestOf(JobRequestKind kind, JobKey key) =>
        new() { Kind = kind, Key = key, RequestId = NextId() };

    private void Submit(JobRequest request) => _draws.Pick(cluster.Nodes).Submit(request, answer =>
    {
        Check(answer);
        ChangeCount++;
    });

    private void Check(JobAnswer answer)
    {
        if (!answer.IsOk)
        {
            _world.Violate("refused-in-calm", $"a request is refused with {answer.Code}");
        }
    }

    private RequestId NextId() => RequestId.Drawn(_world.Seed, ++_lastRequest);

    private void After(long delayUs, Action action) => _world.Schedule(_world.NowUs + delayUs, this, 0, 0, action);
}
