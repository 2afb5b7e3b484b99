namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>A type with a schedule gets a lane, so its schedule gets the lane's key as its id.</summary>
public sealed class NewLaneTests : DeploymentTestBase
{
    [Fact]
    public async Task The_new_schedule_begins_when_the_old_one_ends()
    {
        var old = await StartAsync(Code(Daily));
        var next = await StartAsync(WithLane);
        var during = await ListAsync();

        await old.StopAsync();
        await next.RunRoundAsync();

        Assert.Equal(["report"], during);
        Assert.Equal(["ada"], await ListAsync());
    }

    [Fact]
    public async Task An_operators_pause_lasts_until_the_old_schedule_is_resumed()
    {
        await DeployAsync(Code(Daily));
        await Schedules.PauseAsync("report");
        var next = await StartAsync(WithLane);
        var during = await ListAsync();

        await Schedules.ResumeAsync("report");
        await next.RunRoundAsync();

        Assert.Equal(["report"], during);
        Assert.Equal(["ada"], await ListAsync());
    }

    private static void WithLane(TimeMachineBuilder builder) => builder.AddJobType<Report>(
        () => { }, new() { Route = Hook, Lane = _ => "ada", Schedule = new(new Report(), Daily) });

    private async Task<List<string>> ListAsync() => await Schedules.ListAsync().Select(one => one.Id).ToListAsync();
}
