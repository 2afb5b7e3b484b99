using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>Grain jobs have the routes, options and defaults of other job types.</summary>
public sealed class GrainJobTypeTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly JobDefaults Defaults = new() { Retries = RetryPlan.None, Timeout = 7 * Second };

    [Fact]
    public async Task One_line_declares_a_route_with_the_defaults_and_the_options_of_the_type()
    {
        await using var silos = await TwoSilos.StartAsync(builder => builder
            .UseDefaults(Defaults).AddGrainJob<Close>().AddGrainJob<Settle>(new() { Timeout = 9 * Second }));

        await silos.RunAsync("a", grain => grain.SetJobAsync(new Close("broken"), Second));
        await silos.Server.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(JobState.Dead, (await silos.Jobs.ListAsync<GrainJob<Close>>().SingleAsync()).Details.State);
        Assert.Equal(7 * Second, (await RouteOfAsync(silos, "close")).Timeout);
        Assert.Equal(9 * Second, (await RouteOfAsync(silos, "settle")).Timeout);
    }

    [Fact]
    public async Task Shared_routes_get_the_defaults_beside_the_fields_that_the_application_declares()
    {
        await using var silos = await TwoSilos.StartAsync(builder => builder
            .UseDefaults(Defaults)
            .AddRoute(GrainJobs.Route, RouteSpec.ForWorkers with { Concurrency = 3 })
            .AddGrainJob<Close>("closes")
            .AddGrainJob<Settle>("settles", new() { Route = "slow" })
            .AddRoute("slow", RouteSpec.ForWorkers with { Timeout = 9 * Second }));

        var (grains, slow) = (await RouteOfAsync(silos, GrainJobs.Route), await RouteOfAsync(silos, "slow"));

        Assert.Equal((7 * Second, 1, 3), (grains.Timeout, grains.AttemptsMax, grains.Concurrency));
        Assert.Equal((9 * Second, 1), (slow.Timeout, slow.AttemptsMax));
    }

    [Fact]
    public async Task A_waiting_job_of_the_shared_route_arrives_after_its_type_has_got_its_own()
    {
        await using var silos = await TwoSilos.StartAsync(
            builder => builder.AddGrainJob<Close>(new() { Name = "ends" }));
        const string Meta = """{"grain":"script/a","data":{"text":"old"}}""";
        var stored = new JobSpec { Id = "a", Route = GrainJobs.Route, Meta = Meta, Delay = Second };
        await silos.Server.Client.Jobs("ends").CreateManyAsync([stored, stored with { Id = "b" }]);

        Assert.Equal(CancelOutcome.Won, await silos.Jobs.CancelAsync<GrainJob<Close>>("b"));
        await silos.Server.AdvanceAsync(Second);

        Assert.Equal(["a: old"], silos.Received);
    }

    [Theory]
    [InlineData(null, 10)]
    [InlineData("00:00:20", 20)]
    public void A_silo_gives_up_well_before_the_response_timeout_unless_it_has_a_setting(string? retryFor, int seconds)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(
            [new("TimeMachine:Urls", "http://localhost:1"), new("TimeMachine:RetryFor", retryFor)]);
        builder.UseOrleans(silo => silo.AddTimeMachine());
        using var host = builder.Build();

        var options = host.Services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;

        Assert.Equal((seconds * Second, 5 * Second), (options.RetryFor, options.TryTimeout));
    }

    private static async Task<RouteSpec> RouteOfAsync(TwoSilos silos, string id) =>
        (await silos.Server.Client.Routes().GetAsync(id))!.Spec;
}
