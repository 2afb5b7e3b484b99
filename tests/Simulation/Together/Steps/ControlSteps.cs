using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Front;

namespace TimeMachine.Simulation.Together;

/// <summary>An operator's actions on the routes and the schedule of a shop.</summary>
internal sealed class ControlSteps(Shop shop)
{
    private const long PauseUs = 3_000_000;

    /// <summary>The last jobs must finish within this time. It exceeds each closed time, delay and step of the clocks.
    /// </summary>
    private const long ClosingUsMax = 300_000_000;

    private Tenant Tenant => shop.Tenant;

    private ShopSchedule Schedule => shop.Schedule;

    public async Task OpenAsync()
    {
        foreach (var route in shop.Routes.Prepend(shop.Notices))
        {
            var spec = route.Spec;
            Tenant.Trace($"route {route}: {spec.Type} {spec.Mode} limits {spec.Concurrency}/{spec.RatePerSecond}");
            await ChangeAsync((node, once) => node.Routes(Tenant.Database).PutAsync(spec, once));
        }

        await ChangeAsync((node, once) => node.Schedules(Tenant.Orders).PutAsync(Schedule.Spec, once));
        Schedule.Idle.Add(shop.Since(0));
    }

    /// <summary>Stops creating work, and waits until all jobs have finished.</summary>
    public async Task CloseAsync()
    {
        shop.IsClosing = true;
        var askedUs = shop.NowUs;
        await shop.InTurnAsync(PauseScheduleAsync);
        Schedule.Idle.Add(new Period(askedUs, Period.NeverUs));
        await ResumeAllAsync();
        while (shop.HasUnfinished && shop.NowUs < askedUs + ClosingUsMax)
        {
            await Tenant.Cluster.PauseAsync(5_000, 5_000);
            await shop.ReadAllAsync();
        }
    }

    public Task PauseRouteAsync() => PauseAsync(shop.Draws.Pick(shop.Routes));

    public async Task PauseAsync(ShopRoute route)
    {
        if (route.IsPaused)
        {
            return;
        }

        route.Pauses.Add(new Period(shop.NowUs, Period.NeverUs));
        await ChangeAsync((node, once) => node.Routes(Tenant.Database).PauseAsync(route.Spec.Id, once));
        route.ConfirmedPauses.Add(new Period(shop.NowUs, Period.NeverUs));
        Tenant.Trace($"has paused {route}");
        var waiting = shop.Listed.Where(job => !Ledger.IsFinished(job) && job.Route == route.Spec.Id);
        foreach (var job in waiting)
        {
            shop.Count(JobOperation.Pause, shop.Ledger.Current[job.Id].Work);
        }
    }

    public Task EndOldPausesAsync() => ResumeAsync(beforeUs: shop.NowUs - PauseUs);

    public Task ResumeAllAsync() => ResumeAsync(Period.NeverUs);

    /// <summary>Runs the schedule once, or pauses it for a moment.</summary>
    public async Task UseScheduleAsync()
    {
        var askedUs = shop.NowUs;
        if (shop.Draws.Chance(1, 2))
        {
            await RunScheduleAsync();
            return;
        }

        await PauseScheduleAsync();
        await Tenant.Cluster.PauseAsync(0, 2_000);
        await ChangeAsync((node, once) => node.Schedules(Tenant.Orders).ResumeAsync(Schedule.Spec.Id, once));
        Schedule.Idle.Add(shop.Since(askedUs));
    }

    private async Task RunScheduleAsync()
    {
        var askedUs = shop.NowUs;
        var reply = await ChangeAsync(
            (node, once) => node.Schedules(Tenant.Orders).ForceRunAsync(Schedule.Spec.Id, once));
        var position = new Position(reply.TriggerTimeMs, shop.NextRequest());
        shop.Ledger.Add(new Promise(reply.Id, reply.Version, Schedule.Work, position, shop.Since(askedUs)));
    }

    /// <summary>A pause withdraws the jobs that are not due yet.</summary>
    private async Task PauseScheduleAsync()
    {
        var askedUs = shop.NowUs;
        var schedule = await Tenant.InsistAsync(node => node.Schedules(Tenant.Orders).GetAsync(Schedule.Spec.Id));
        if (Tenant.Expect(schedule).Schedule?.OverdueSinceMs is { } sinceMs)
        {
            Schedule.OverdueSinceMs.Add(sinceMs);
        }

        await ChangeAsync((node, once) => node.Schedules(Tenant.Orders).PauseAsync(Schedule.Spec.Id, once));
        var jobs = await shop.ListAsync();
        var unfinished = shop.Ledger.Current.Values.Where(each => each.Work == Schedule.Work && each.Finished is null);
        foreach (var id in unfinished.Select(static promise => promise.Id).ToList())
        {
            if (!jobs.TryGetValue(id, out var job))
            {
                shop.Ledger.End(id, shop.Since(askedUs), attemptCount: 0);
                shop.Ledger.Remove(id, shop.Since(askedUs));
            }
            else if (job.State == JobStatus.Cancelled || job.IsStopped)
            {
                shop.Ledger.Cancel(id, shop.Since(askedUs), job.AttemptCount);
            }
        }

        shop.Compare(jobs);
    }

    private async Task ResumeAsync(long beforeUs)
    {
        foreach (var route in shop.Routes.Where(route => route.IsPaused && route.Pauses[^1].FromUs < beforeUs))
        {
            route.ConfirmedPauses[^1] = route.ConfirmedPauses[^1] with { ToUs = shop.NowUs };
            await ChangeAsync((node, once) => node.Routes(Tenant.Database).ResumeAsync(route.Spec.Id, once));
            route.Pauses[^1] = route.Pauses[^1] with { ToUs = shop.NowUs };
            Tenant.Trace($"has resumed {route}");
        }
    }

    private async Task<T> ChangeAsync<T>(Func<FrontGrains, RequestOptions, Task<T>> ask)
        where T : Reply
    {
        var once = Tenant.NewOptions();
        return Tenant.Expect(await Tenant.InsistAsync(node => ask(node, once)));
    }
}
