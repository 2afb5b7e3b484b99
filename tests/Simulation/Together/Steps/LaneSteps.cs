using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Front;

namespace TimeMachine.Simulation.Together;

/// <summary>An operator's actions on whole lanes.</summary>
internal sealed class LaneSteps(Shop shop)
{
    private Tenant Tenant => shop.Tenant;

    /// <summary>Removes the limits of a lane that has fixed ones, or else fixes those of any lane.</summary>
    public async Task FixLimitsAsync()
    {
        var lane = shop.Lanes.Find(static each => each.IsFixed) ?? shop.Draws.Pick(shop.Lanes);
        var limits = lane.IsFixed ? null : lane.DrawFixedLimits();
        var askedUs = shop.NowUs;
        Tenant.Expect(await Tenant.InsistAsync(node => limits is null
            ? node.Lanes(Tenant.Orders).RemoveLimitsAsync(lane.Key)
            : node.Lanes(Tenant.Orders).SetLimitsAsync(limits)));
        lane.Note(LimitChangeKind.Fixed, shop.Since(askedUs), limits);
        Tenant.Trace($"has fixed the limits of {lane.Key}: {limits}");
        var read = Tenant.Expect(await Tenant.InsistAsync(node => node.Lanes(Tenant.Orders).GetAsync(lane.Key))).Lane;
        var isShown = limits is null
            ? read is { HasFixedLimits: false }
            : read is { HasFixedLimits: true, Lane: var shown }
                && (shown.Concurrency, shown.GapMs) == (limits.Concurrency, limits.GapMs);
        Tenant.Require(isShown, "together-read", $"{lane.Key} shows {read}, but its fixed limits are '{limits}'");
        var listed = (await ListAllAsync()).Count(each => each.Lane.Key == lane.Key && each.HasFixedLimits);
        Tenant.Require(
            listed == (limits is null ? 0 : 1),
            "together-read",
            $"{lane.Key} is listed {listed} times as fixed, but its fixed limits are '{limits}'");
        foreach (var promise in shop.Ledger.Current.Values.Where(job => job.Work.Lane == lane && job.Finished is null))
        {
            shop.Count(JobOperation.LaneLimits, promise.Work);
        }
    }

    /// <summary>A lane in which a due job waits for a place says so, and is listed before the others.</summary>
    public async Task FindBlockedAsync()
    {
        // The grains use the true time, and the vnodes use the nodes' clocks.
        shop.Timeline.ClockHoldCount++;
        var passedMs = Math.Min(shop.Timeline.WallMsMin, SimClock.TrueWall(shop.World).Value) - 1_000;
        await shop.ReadAllAsync();
        var parked = shop.Listed.FindAll(job => job.WaitsInLane && job.TriggerTimeMs < passedMs);
        var reply = await Tenant.InsistAsync(node => node.Search(Tenant.Database).ListLanesAsync(shop.Lanes.Count));
        var blocked = Tenant.Expect(reply).Lanes.TakeWhile(static lane => lane.WaitingSinceMs is not null).ToList();
        await shop.ReadAllAsync();
        shop.Timeline.ClockHoldCount--;

        var stillParked = shop.Listed.Where(static job => job.WaitsInLane).Select(static job => (job.Id, job.Version));
        foreach (var job in parked.IntersectBy(stillParked, static job => (job.Id, job.Version)))
        {
            var lane = blocked.Find(each => each.Lane.Key == shop.Ledger.Current[job.Id].Work.Lane!.Key);
            Rule.Hidden.Require(
                shop,
                lane?.WaitingSinceMs <= job.TriggerTimeMs,
                () => $"{job.Id} waits since {job.TriggerTimeMs}, but its lane is listed as '{lane}'");
        }
    }

    /// <summary>Lists all lanes, with one lane on each page to test the cursor.</summary>
    private async Task<List<LaneSummary>> ListAllAsync()
    {
        var lanes = new List<LaneSummary>();
        var query = new PageQuery { Limit = 1 };
        do
        {
            var page = Tenant.Expect(
                await Tenant.InsistAsync(node => node.Search(Tenant.Database).ListAllLanesAsync(query)));
            lanes.AddRange(page.Lanes);
            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        return lanes;
    }
}
