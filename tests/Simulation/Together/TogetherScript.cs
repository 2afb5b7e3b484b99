using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Together;

/// <summary>Lets a few shops take random steps under faults. When all their jobs have finished, it checks the rules.
/// </summary>
internal sealed class TogetherScript : IChecker
{
    /// <summary>Requests, faults and moves of leaders begin only before this time.</summary>
    public const long BusyUs = 80_000_000;

    private const int ShopCount = 2;

    private static readonly TogetherKind[] Kinds =
        [TogetherKind.Punctual, TogetherKind.Failing, TogetherKind.Faulty, TogetherKind.Faulty];

    private readonly FrontCluster _cluster;
    private readonly Timeline _timeline;
    private readonly List<Handler> _handlers;

    public TogetherScript(FrontCluster cluster)
    {
        _cluster = cluster;
        _timeline = new Timeline(cluster.World, cluster.Draws.Pick(Kinds));
        cluster.World.Trace($"the run is {_timeline.Kind}");
        var tenants = Enumerable.Range(1, ShopCount).Select(number => new Tenant(cluster, $"shop-{number}"));
        _handlers = [.. tenants.Select(tenant => new Handler(new Shop(tenant, _timeline)))];
        cluster.World.Count(Meetings.Runs);
        _ = cluster.Run.Tasks.Start(RunAsync);
    }

    /// <summary>Passes a webhook to the recipient of its database.</summary>
    public RecipientPlan Receive(SendInfo webhook) => _handlers
        .Single(handler => webhook.Key.StartsWith(handler.Shop.Tenant.Database + "/", StringComparison.Ordinal))
        .Receive(webhook);

    public void AfterEvent(World world, int address)
    {
        // The rules are checked on the whole history, when the outcome of each request is known.
    }

    /// <summary>Called only if the script has not ended the run.</summary>
    public void AtEnd(World world) => world.Violate(
        "routine-stuck", string.Join("; ", _handlers.Select(static handler => handler.Shop.Tenant.LastError)));

    private async Task RunAsync()
    {
        while (_cluster.Doors.Exists(static door => door.Level < FeatureLevel.Newest))
        {
            await _cluster.PauseAsync(100, 100);
        }

        var tasks = _cluster.Run.Tasks;
        var routes = _handlers.SelectMany(static handler => handler.Shop.Routes);
        var faults = tasks.Start(() => new TogetherFaults(_cluster, _timeline, routes).RunAsync(BusyUs));
        await Task.WhenAll([faults, .. _handlers.Select(handler => tasks.Start(() => WorkAsync(handler)))]);
        foreach (var shop in _handlers.Select(static handler => handler.Shop))
        {
            new WorkRules(shop).Check();
            new NoticeRules(shop).Check();
            var lanes = shop.Lanes.ToDictionary(static lane => lane, lane => new LaneRules(shop, lane));
            shop.Lanes.ForEach(lane => lanes[lane].Check());
            new TimeRules(shop, lanes).Check();
        }

        _cluster.World.Stop();
    }

    private async Task WorkAsync(Handler handler)
    {
        var shop = handler.Shop;
        var controls = new ControlSteps(shop);
        var steps = StepsOf(shop, controls);
        await controls.OpenAsync();
        handler.StartWorkers();
        while (shop.NowUs < BusyUs)
        {
            await shop.InTurnAsync(_cluster.Draws.Pick(steps));
            await shop.InTurnAsync(controls.EndOldPausesAsync);
            await _cluster.PauseAsync(0, _cluster.Draws.Chance(1, 2) ? 20 : 1_500);
        }

        await controls.CloseAsync();
    }

    private static async Task CancelBlockedAsync(WriteSteps writes, OperationSteps bulk)
    {
        await writes.CreateBlockedLaneAsync();
        await bulk.CancelAsync();
    }

    private static List<Func<Task>> StepsOf(Shop shop, ControlSteps controls)
    {
        var writes = new WriteSteps(shop);
        var changes = new ChangeSteps(shop);
        var lanes = new LaneSteps(shop);
        var bulk = new OperationSteps(shop);
        (int Weight, Func<Task> Step)[] steps =
        [
            (8, writes.CreateAsync), (3, writes.PutAsync), (5, writes.DebounceAsync), (3, writes.CreateBatchAsync),
            (1, writes.CreateAmongFailingAsync),
            (4, changes.MoveAsync), (3, changes.RunAsync), (2, changes.CancelAsync), (3, changes.GiveUpAsync),
            (2, changes.RedriveAsync), (2, changes.ReplayAsync),
            (1, bulk.MoveAsync), (1, bulk.RunAsync), (2, bulk.CancelAsync), (2, bulk.RedriveAsync),
            (1, bulk.ReplayAsync), (1, () => CancelBlockedAsync(writes, bulk)),
            (1, new RestoreSteps(shop, controls).RestoreAsync),
            (1, controls.PauseRouteAsync), (1, controls.UseScheduleAsync),
            (1, lanes.FixLimitsAsync), (1, lanes.FindBlockedAsync),
        ];
        return [.. steps.SelectMany(static entry => Enumerable.Repeat(entry.Step, entry.Weight))];
    }
}
