using System.Text;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Together;

/// <summary>The recipient and the workers of a shop. Both run a job in the same way, and record what arrives.</summary>
internal sealed class Handler(Shop shop)
{
    private const long StubbornUs = 6_000_000;
    private const int FlakyAttempts = 2;
    private const int PostponeMs = 500;
    private readonly Dictionary<(string Id, string Meta), List<Arrival>> _earlier = [];

    public Shop Shop => shop;

    private FrontCluster Cluster => shop.Tenant.Cluster;

    private SimTasks Tasks => Cluster.Run.Tasks;

    private IEnumerable<ShopRoute> Routes => shop.Routes.Append(shop.Notices);

    public RecipientPlan Receive(SendInfo webhook)
    {
        var route = Routes.Single(each => webhook.Route == $"{shop.Tenant.Database}/{each}");
        var id = webhook.Key.Split('/')[^1];
        var meta = Encoding.UTF8.GetString(webhook.Meta.Span);
        var arrival = Run(new Arrival(route, id, webhook.Version.Value, webhook.Attempt, webhook.Claim.Value, meta));
        return new RecipientPlan
        {
            AfterMs = (arrival.During.ToUs - arrival.During.FromUs) / 1_000,
            Saw = SenderSaw.Status,
            Status = arrival.Outcome switch { WorkOutcome.Done => 200, WorkOutcome.Dead => 410, _ => 500 },
            IsRead = true,
        };
    }

    /// <summary>Starts two workers for each pull route, on different nodes.</summary>
    public void StartWorkers()
    {
        foreach (var route in Routes.Where(static route => route.IsPull))
        {
            var spared = shop.Draws.Pick(Cluster.Doors);
            foreach (var door in Cluster.Doors.Where(door => door != spared))
            {
                _ = Tasks.Start(() => PullAsync(route, door.Grains));
            }
        }
    }

    private async Task PullAsync(ShopRoute route, FrontGrains node)
    {
        var workers = node.Workers(shop.Tenant.Database);
        var pull = new PullSpec { JobsMax = 16, WaitMs = 2_000, SendsReceipts = route.SendsReceipts };
        while (!shop.World.IsStopped)
        {
            var reply = await workers.PullAsync(route.Spec.Id, pull);
            foreach (var job in reply.Jobs)
            {
                _ = Tasks.Start(() => WorkAsync(route, workers, job, reply.AwaitsReceipts));
            }

            await Cluster.PauseAsync(1, reply.IsOk ? 1 : 200);
        }
    }

    private async Task WorkAsync(ShopRoute route, WorkersGrain workers, LeasedJob job, bool awaitsReceipt)
    {
        var receipt = new ExtendSpec { Leases = [job.Lease], IsReceipt = true };
        if (awaitsReceipt && await InsistAsync(() => workers.ExtendAsync(route.Spec.Id, receipt)) != LeaseState.Held)
        {
            await InsistAsync(() => workers.SettleAsync(route.Spec.Id, [new(job.Lease, WorkOutcome.Release)]));
            return;
        }

        // A worker finds the version in the webhook id: cluster, vnode, version and salt.
        var version = long.Parse(job.WebhookId.Split('_')[^2], provider: null);
        var meta = Encoding.UTF8.GetString(job.Meta.Span);
        var arrival = Run(new Arrival(route, job.Id, version, job.Attempt, job.Fence, meta));
        await Tasks.DelayAsync(arrival.During.ToUs - shop.NowUs);
        var report = new Settlement(job.Lease, arrival.Outcome)
        {
            DelayMs = arrival.Outcome == WorkOutcome.Postpone ? PostponeMs : null,
            TraceId = $"{job.Fence:x32}",
        };
        await InsistAsync(() => workers.SettleAsync(route.Spec.Id, [report]));
    }

    private async Task<LeaseState> InsistAsync(Func<Task<LeasesReply>> ask)
    {
        var reply = await ask();
        while (Tenant.IsPassing(reply) || shop.Tenant.Expect(reply).Results is not [{ Status: > 0 }])
        {
            await Cluster.PauseAsync(100, 100);
            reply = await ask();
        }

        return reply.Results[0].Status;
    }

    /// <summary>Decides how and when an attempt ends, and records it.</summary>
    private Arrival Run(Arrival arrival)
    {
        var work = shop.Works.Find(arrival.Meta);
        _earlier.TryAdd((arrival.Id, arrival.Meta), []);
        var earlier = _earlier[(arrival.Id, arrival.Meta)];
        var outcome = work is null ? WorkOutcome.Done : OutcomeOf(work, earlier);
        var schedulesItself = work is { SchedulesItself: true } && outcome != WorkOutcome.Release
            && !earlier.Exists(static each => each.HasBegun);
        var durationMs = (work?.DurationMs ?? 1) + (schedulesItself ? 100 : 0);
        var during = new Period(shop.NowUs, shop.NowUs + (1_000 * durationMs));
        arrival = arrival with { Outcome = outcome, During = during };
        earlier.Add(arrival);
        shop.Ledger.Arrivals.Add(arrival);
        shop.Tenant.Trace($"receives {arrival} by {arrival.Route}");
        if (schedulesItself)
        {
            _ = Tasks.Start(() => ScheduleAgainAsync(arrival.Id, work!));
        }

        if (outcome is WorkOutcome.Postpone or WorkOutcome.Release)
        {
            shop.Count(outcome == WorkOutcome.Postpone ? JobOperation.Postpone : JobOperation.Release, work!);
        }

        return arrival;
    }

    private WorkOutcome OutcomeOf(Work work, List<Arrival> earlier)
    {
        if (work is { IsReleased: true, Route.IsPull: true } && earlier.Count == 0)
        {
            return WorkOutcome.Release;
        }

        if (work is { IsPostponed: true, Route.IsPull: true } && !earlier.Exists(static each => each.HasBegun))
        {
            return WorkOutcome.Postpone;
        }

        var failures = earlier.FindAll(static each => each.IsFailure);
        var failingUs = failures.Count == 0 ? 0 : shop.NowUs - failures[0].During.FromUs;
        return work.Health switch
        {
            Health.Fatal when failures.Count == 0 => WorkOutcome.Dead,
            Health.Flaky when failures.Count < FlakyAttempts && !shop.IsClosing => WorkOutcome.Retry,
            Health.Stubborn when failingUs < StubbornUs && !shop.IsClosing => WorkOutcome.Retry,
            _ => WorkOutcome.Done,
        };
    }

    private async Task ScheduleAgainAsync(string id, Work work)
    {
        await Tasks.DelayAsync(0);
        if (!shop.IsBusy && !shop.IsClosing)
        {
            await shop.InTurnAsync(() => new WriteSteps(shop).ScheduleOwnIdAsync(id, work));
        }
    }
}
