namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>Several versions, roles or applications use one database at the same time.</summary>
public sealed class OverlapTests : DeploymentTestBase
{
    private static readonly TimeSpan HalfMinute = TimeSpan.FromSeconds(30);
    private static readonly Action<TimeMachineBuilder> Old =
        Code(Daily, Hook with { AttemptsMax = 1, Concurrency = 1 });

    private static readonly Action<TimeMachineBuilder> New = Code(route: Hook with { Concurrency = 2 });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_surviving_code_is_in_force_after_an_old_instance_has_restarted_and_gone(bool isKilled)
    {
        await DeployAsync(Old);
        var survivor = await StartAsync(New);
        var old = await StartAsync(Old);
        var version = (await Routes.GetAsync("report"))!.Version;
        await RunBesideAsync(survivor, old, roundCount: 8);
        Assert.Equal(version, (await Routes.GetAsync("report"))!.Version);
        Assert.NotNull(await ScheduleAsync());

        await (isKilled ? survivor.RunRoundAsync() : old.StopAsync());
        await survivor.RunRoundAsync(isKilled ? Deployment.Silence : TimeSpan.Zero);

        Assert.Equal((1_000, 2), ((await RouteAsync()).AttemptsMax, (await RouteAsync()).Concurrency));
        Assert.Null(await ScheduleAsync());
    }

    [Fact]
    public async Task A_running_host_takes_over_by_itself()
    {
        var old = await StartAsync(Old);
        var survivor = await StartAsync(New);
        Assert.NotNull(await ScheduleAsync());

        await old.App.StopAsync();

        await survivor.RunUntilAsync(async () => await ScheduleAsync() is null);
    }

    [Fact]
    public async Task A_rollback_needs_no_restart_of_the_old_instances()
    {
        var old = await StartAsync(Old);
        await DeployAsync(Code(Daily with { KeepLast = 1 }, Hook with { RatePerSecond = 5 }));

        await old.RunRoundAsync();

        var route = await RouteAsync();
        Assert.Equal((1, 1, null), (route.AttemptsMax, route.Concurrency, route.RatePerSecond));
        Assert.Equal(10, (await ScheduleAsync())!.KeepLast);
    }

    [Fact]
    public async Task An_instance_that_was_frozen_gets_its_schedule_back()
    {
        var frozen = await StartAsync(Old);
        var other = await StartAsync(New);
        await other.RunRoundAsync(Deployment.Silence);
        Assert.Null(await ScheduleAsync());

        await RunBesideAsync(frozen, other, roundCount: 2);

        Assert.NotNull(await ScheduleAsync());
        Assert.Equal(2, (await RouteAsync()).Concurrency);
    }

    [Fact]
    public async Task The_credentials_of_the_surviving_instance_return()
    {
        var survivor = await StartAsync(Code(route: Hook with { Headers = [new("X-New", "2")] }));
        await DeployAsync(Code(route: Hook with { Headers = [new("X-Old", "1")] }));

        await survivor.RunRoundAsync();

        Assert.Equal("X-New", Assert.Single((await RouteAsync()).Headers!).Name);
    }

    [Fact]
    public async Task Another_application_removes_nothing()
    {
        await DeployAsync(Old, "billing");
        await DeployAsync(_ => { });
        Assert.Empty(await DeployAsync(Code()));
        await DeployAsync(Old);

        var warnings = await DeployAsync(Code());

        Assert.Contains("the application 'billing' declares it too", Assert.Single(warnings));
        Assert.Equal(1, (await RouteAsync()).AttemptsMax);
        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task A_chosen_name_is_one_application_however_long_a_deployment_takes()
    {
        var old = await StartAsync(Old, "shop");
        var survivor = await StartAsync(New, "shop");
        await RunBesideAsync(old, survivor, roundCount: 21);

        await old.StopAsync();
        await survivor.RunRoundAsync();

        Assert.Null(await ScheduleAsync());
    }

    [Fact]
    public async Task Versions_that_start_at_once_end_with_the_survivors_declarations()
    {
        var all = Enumerable.Range(0, 4).Select(i => Build(i % 2 == 0 ? New : Old)).ToList();
        await Task.WhenAll(all.Select(one => one.StartAsync()));

        await Task.WhenAll(all.Skip(1).Select(one => one.StopAsync()));
        await all[0].RunRoundAsync();

        Assert.Equal((1_000, 2), ((await RouteAsync()).AttemptsMax, (await RouteAsync()).Concurrency));
        Assert.Null(await ScheduleAsync());
    }

    private static async Task RunBesideAsync(Deployment first, Deployment second, int roundCount)
    {
        for (var i = 0; i < roundCount; i++)
        {
            await first.RunRoundAsync(HalfMinute);
            await second.RunRoundAsync(HalfMinute);
        }
    }
}
