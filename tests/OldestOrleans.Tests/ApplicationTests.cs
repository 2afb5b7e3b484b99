using Microsoft.Extensions.Configuration;
using Orleans.Configuration;
using Orleans.TestingHost;
using TimeMachine.Clients.Tests.Reminders;
using TimeMachine.Orleans;

namespace TimeMachine.OldestOrleans.Tests;

/// <summary>Two silos with their real workers and a real node. Each test has its own database.</summary>
[Extended]
public sealed class ApplicationTests(RealNode node) : IClassFixture<RealNode>
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly string[] Administrator = ["read", "write", "work", "admin"];
    private static readonly string[] Keys = [.. Enumerable.Range(0, 16).Select(static number => $"k{number}")];

    private readonly Ticks _ticks = new();

    [Fact]
    public async Task Grain_jobs_and_reminders_reach_their_grains_and_reminders_can_be_removed()
    {
        await using var silos = await StartAsync("both", Administrator, static timeMachine => timeMachine
            .AddRoute(GrainJobs.Route, RouteSpec.ForWorkers).AddGrainJob<Deadline>("deadlines"));

        await Task.WhenAll(Keys.Select(key => silos.Client.GetGrain<IOrderGrain>(key).PlaceAsync()));
        await RingAndRemoveAsync(silos);

        await WaitForAsync(Keys.Select(key => $"{key}: unpaid"));
    }

    [Fact]
    public async Task A_key_without_admin_uses_the_route_of_an_operator_and_leaves_its_settings()
    {
        var routes = node.Client.Routes("operated");
        await routes.PutAsync(GrainJobs.Route, RouteSpec.ForWorkers);
        await routes.PutAsync("reminders", RouteSpec.ForWorkers with { AttemptsMax = 50 });
        await using var silos = await StartAsync("operated", ["read", "write", "work"]);

        await RingAndRemoveAsync(silos);

        Assert.Equal(50, (await routes.GetAsync("reminders"))!.Spec.AttemptsMax);
    }

    [Fact]
    public async Task With_default_settings_1500_slow_ticks_run_at_the_same_time()
    {
        var keys = Enumerable.Range(0, 1_500).Select(static number => $"k{number}").ToList();
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ticks.During = () => end.Task;
        await using var silos = await StartAsync("slow", Administrator);

        await Parallel.ForEachAsync(
            keys,
            new ParallelOptions { MaxDegreeOfParallelism = 32 },
            async (key, _) => await silos.Client.GetGrain<IBellGrain>(key).SetAsync("x", TimeSpan.FromSeconds(1), Day));

        try
        {
            await WaitForAsync(keys.Select(key => $"{key}: x"));
        }
        finally
        {
            end.SetResult();
        }
    }

    private async Task RingAndRemoveAsync(InProcessTestCluster silos)
    {
        var bells = Keys.Select(key => silos.Client.GetGrain<IBellGrain>(key)).ToList();
        await Task.WhenAll(bells.Select(bell => bell.SetAsync("x", TimeSpan.Zero, Day)));
        await WaitForAsync(Keys.Select(key => $"{key}: x"));
        foreach (var bell in bells)
        {
            await bell.ClearAsync((await bell.GetAsync("x"))!);
            Assert.Empty(await bell.ListAsync());
        }
    }

    private async Task WaitForAsync(IEnumerable<string> texts)
    {
        for (var poll = new Poll(); texts.Except(_ticks.Texts).Count() is > 0 and var count;)
        {
            await poll.PauseAsync($"{count} calls have not arrived.");
        }
    }

    private async Task<InProcessTestCluster> StartAsync(
        string database, string[] scopes, Action<TimeMachineBuilder>? declare = null)
    {
        var key = await node.CreateKeyAsync(database, scopes);
        var section = new ConfigurationBuilder()
            .AddCommandLine([$"Urls:0={node.Url}", $"ApiKey={key}", $"Database={database}", "RetryFor=00:05:00"])
            .Build();
        var builder = new InProcessTestClusterBuilder(2) { Options = { ConfigureFileLogging = false } };
        builder.ConfigureSilo((_, silo) =>
        {
            var timeMachine = silo.AddTimeMachine(section);
            declare?.Invoke(timeMachine);
            silo.UseTimeMachineReminders().Services.AddSingleton(_ticks);
        });
        builder.ConfigureClient(static client =>
            client.Configure<ClientMessagingOptions>(static options => options.ResponseTimeout = Day));
        var silos = builder.Build();
        await silos.DeployAsync();
        return silos;
    }
}
