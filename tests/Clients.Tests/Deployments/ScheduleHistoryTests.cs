namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>The runs of a schedule do not depend on how often its application has been deployed.</summary>
public sealed class ScheduleHistoryTests : DeploymentTestBase
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 7)]
    [InlineData(false, 0)]
    public async Task Daily_restarts_do_not_starve_a_weekly_interval_that_begins_now(bool isStart, int laterDays)
    {
        for (var day = 0; day < 8; day++)
        {
            // The reading of a real clock has a fraction of a millisecond, and is past when the node gets it.
            var begin = Cluster.Time.GetUtcNow().AddDays(laterDays).AddTicks(-54_321);
            var weekly = new Recurrence { Every = 7 * Day };
            weekly = isStart ? weekly with { StartAt = begin } : weekly with { AnchorAt = begin };
            Assert.Empty(await DeployAsync(Code(weekly)));
            await Cluster.AdvanceAsync(Day);
        }

        Assert.Single(Cluster.Deliveries);
    }

    [Fact]
    public async Task An_earlier_relative_start_applies()
    {
        var now = Cluster.Time.GetUtcNow().AddTicks(-54_321);
        await DeployAsync(Code(new() { Every = Day, StartAt = now + (30 * Day) }));

        await DeployAsync(Code(new() { Every = Day, StartAt = now }));
        await Cluster.AdvanceAsync(Day);

        Assert.Single(Cluster.Deliveries);
    }

    [Fact]
    public async Task A_further_counted_schedule_of_a_type_is_not_taken_for_the_predecessor_of_its_own()
    {
        var withPromotion = Code(new() { Cron = "@yearly" })
            + (builder => builder.AddSchedule(new Report(), Daily with { Count = 3 }, "promotion"));
        await DeployAsync(withPromotion);
        await Cluster.AdvanceAsync(Day);

        await DeployAsync(Code(new() { Cron = "@yearly" }));
        await DeployAsync(withPromotion);

        Assert.Equal(1, (await Schedules.GetAsync("promotion"))!.CreatedCount);
    }

    [Fact]
    public async Task A_later_fixed_start_applies_with_a_warning()
    {
        var begin = new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);
        await DeployAsync(Code(new() { Every = Day, StartAt = begin }));

        var warnings = await DeployAsync(Code(new() { Every = Day, StartAt = begin + Day }));

        Assert.Equal(begin + Day, (await ScheduleAsync())!.StartAt);
        Assert.Contains("has a later start_at", Assert.Single(warnings));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_rollback_goes_on_counting(int count)
    {
        var counted = Code(Daily with { Count = count });
        await DeployAsync(counted);
        await Cluster.AdvanceAsync(Day);
        await DeployAsync(Code());
        await Cluster.AdvanceAsync(3 * Day);
        Assert.Single(Cluster.Deliveries);

        await DeployAsync(counted);
        await Cluster.AdvanceAsync(5 * Day);

        Assert.Equal(count, Cluster.Deliveries.Count);
    }

    [Fact]
    public async Task A_rollback_keeps_an_operators_pause_of_a_counted_schedule()
    {
        var counted = Code(Daily with { Count = 3 });
        await DeployAsync(counted);
        await Cluster.AdvanceAsync(Day);
        await Schedules.PauseAsync("report");

        await DeployAsync(Code());
        await DeployAsync(counted);

        Assert.Equal(ScheduleState.Paused, (await ScheduleAsync())!.State);
    }
}
