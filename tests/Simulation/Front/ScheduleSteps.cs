using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Front;

/// <summary>Creates a schedule whose next time is after the run, and fills past times. Each must get one job.</summary>
internal sealed class ScheduleSteps(Tenant tenant)
{
    private const long DayMs = 86_400_000;
    private static readonly Counter Judged = Counter.Judged("front-backfill");

    public async Task BackfillAsync()
    {
        var name = new CollectionName(tenant.Database, tenant.NewName("reports"));
        var spec = new ScheduleSpec
        {
            Id = "noon",
            Route = Tenant.Route,
            Meta = "{}"u8.ToArray(),
            Timing = new ScheduleTiming { Cron = "0 12 * * *" },
        };
        var options = tenant.NewOptions();
        if (await tenant.TryAsync(node => node.Schedules(name).PutAsync(spec, options)) is not { } stored)
        {
            return;
        }

        tenant.Expect(stored);
        var dayCount = 0;
        for (var round = 0; round < 2; round++)
        {
            dayCount += 1 + tenant.Draws.Index(3);
            var range = new ScheduleRange { FromMs = SimClock.EpochMs - (dayCount * DayMs), ToMs = SimClock.EpochMs };
            tenant.Expect(await tenant.InsistAsync(node => node.Schedules(name).BackfillAsync(spec.Id, range)));
        }

        var jobs = await new SearchSteps(tenant).ReadAllAsync(name, state: null);
        tenant.Require(jobs.Count == dayCount, "front-backfill", $"{dayCount} days have {jobs.Count} jobs");
        tenant.Cluster.World.Count(Judged);
    }
}
