using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using TimeMachine.Clients.Tests.Start;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>A second silo joins one that runs.</summary>
[Collection(nameof(Environment.ExitCode))]
public sealed class StoreCheckTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory]
    [InlineData(true, "default")]
    [InlineData(false, "other")]
    public async Task A_silo_with_another_store_or_database_does_not_start(bool hasOwnStore, string database)
    {
        await using var first = await TimeMachineTestServer.StartAsync();
        await using var second = await TimeMachineTestServer.StartAsync();
        await using var silos = await StartAsync(first, services =>
        {
            (hasOwnStore ? second : first).AddTo(services);

            // The start waits for the check as long as this clock stands still.
            services.Configure<TimeMachineOptions>(
                options => (options.Database, options.RetryClock) = (database, second.Time));
        });

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(silos.Cluster.StartAdditionalSiloAsync);

        Assert.StartsWith($"This silo keeps its jobs in the database '{database}' of the store ", refusal.Message);
        var other = silos.Cluster.Silos[0].SiloAddress;
        Assert.Contains($"the silo {other} keeps them in the database 'default'", refusal.Message);
    }

    [Fact]
    public async Task A_silo_starts_while_its_store_is_down_and_stops_when_that_turns_out_to_be_another_one()
    {
        await using var first = await TimeMachineTestServer.StartAsync();
        await using var second = await TimeMachineTestServer.StartAsync();
        using var outage = new Outage();
        await using var silos = await StartAsync(first, services =>
        {
            second.AddTo(services);
            services.PostConfigure<TimeMachineOptions>(options => options.Handler = outage);
        });
        var joined = await silos.Cluster.StartAdditionalSiloAsync();
        var stopping = joined.ServiceProvider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        Assert.False(stopping.IsCancellationRequested);

        outage.IsOver = true;
        await StartingApplication.UntilAsync(() => Task.FromResult(stopping.IsCancellationRequested));

        var status = Environment.ExitCode;
        Environment.ExitCode = 0;
        Assert.Equal(1, status);
    }

    [Fact]
    public async Task A_silo_with_a_local_node_does_not_start_while_the_store_of_another_silo_is_down()
    {
        await using var first = await TimeMachineTestServer.StartAsync();
        await using var second = await TimeMachineTestServer.StartAsync();
        using var outage = new Outage();
        var gate = new StartGate();
        gate.HoldForNode(Task.FromResult<string?>(null));
        await using var silos = await StartAsync(first, AddLocalNode, outage);

        var start = silos.Cluster.StartAdditionalSiloAsync();
        await StartingApplication.UntilAsync(() => Task.FromResult(start.IsCompleted || outage.FailureCount > 3));
        outage.IsOver = true;

        await Assert.ThrowsAsync<InvalidOperationException>(() => start.WaitAsync(CancellationToken.None));

        void AddLocalNode(IServiceCollection services)
        {
            second.AddTo(services);
            services.PostConfigure<TimeMachineOptions>(options => options.Gate = gate);
        }
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_change_waits_until_the_stores_are_compared(bool isOwnDown, bool isSame)
    {
        await using var first = await TimeMachineTestServer.StartAsync();
        await using var second = await TimeMachineTestServer.StartAsync();
        var own = isSame ? first : second;
        using var outage = new Outage();
        await own.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        await using var silos = await (isOwnDown
            ? StartAsync(first, Joins(own, Day, outage))
            : StartAsync(first, Joins(own, Day), outage));
        var joined = (await silos.Cluster.StartAdditionalSiloAsync()).ServiceProvider;
        var stopping = joined.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await StartingApplication.UntilAsync(() => Task.FromResult(outage.FailureCount > 0));

        var change = ChangeAsync(joined);
        outage.IsOver = true;

        var failure = await Record.ExceptionAsync(() => change);
        await StartingApplication.UntilAsync(() => Task.FromResult(isSame || stopping.IsCancellationRequested));
        Environment.ExitCode = 0;
        Assert.Equal(isSame ? 1 : 0, await own.Client.Schedules("c").ListAsync().CountAsync());
        Assert.Equal(isSame ? null : "This silo keeps its jobs in", failure?.Message[..27]);
    }

    [Fact]
    public async Task A_held_change_fails_after_its_time_and_a_silo_that_has_gone_holds_nothing()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        using var outage = new Outage();
        await server.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        await using var silos = await StartAsync(server, Joins(server, TimeSpan.Zero), outage);
        var other = silos.Cluster.Silos[0];
        var joined = (await silos.Cluster.StartAdditionalSiloAsync()).ServiceProvider;
        await StartingApplication.UntilAsync(() => Task.FromResult(outage.FailureCount > 0));

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => ChangeAsync(joined));

        Assert.Contains($"does not respond, or that of {other.SiloAddress}.", failure.Message);
        Assert.Equal((true, false), (failure.Error.IsTransient, failure.Error.MayHaveTakenEffect));
        await silos.Cluster.KillSiloAsync(other);
        await StartingApplication.UntilAsync(
            async () => await Record.ExceptionAsync(() => ChangeAsync(joined)) is null);
    }

    [Fact]
    public async Task A_silo_without_the_check_holds_nothing()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await server.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        await using var silos = await StartAsync(first: null, Joins(server, TimeSpan.Zero));

        var joined = await silos.Cluster.StartAdditionalSiloAsync();

        Assert.Null(await Record.ExceptionAsync(() => ChangeAsync(joined.ServiceProvider)));
    }

    private static Action<IServiceCollection> Joins(
        TimeMachineTestServer server, TimeSpan retryFor, Outage? outage = null) => services =>
    {
        server.AddTo(services);
        services.PostConfigure<TimeMachineOptions>(options =>
        {
            options.Handler = outage;
            options.RetryClock = new HastyClock();
            options.RetryFor = retryFor;
            options.TryTimeout = Day;
        });
    };

    private static Task<Schedule> ChangeAsync(IServiceProvider silo) => silo.GetRequiredService<TimeMachineClient>()
        .Schedules("c").PutAsync(new() { Id = "a", Route = "work", Meta = "1", Cron = "@daily" });

    /// <param name="first">Null for a silo without the package.</param>
    /// <param name="configureSecond">Configures the silo that joins.</param>
    /// <param name="ofFirst">The network of the first silo.</param>
    private static async Task<KilledSilos> StartAsync(
        TimeMachineTestServer? first, Action<IServiceCollection> configureSecond, Outage? ofFirst = null)
    {
        var builder = new InProcessTestClusterBuilder(1) { Options = { ConfigureFileLogging = false } };
        Action<IServiceCollection>? configure = first is null ? null : services =>
        {
            first.AddTo(services);
            services.PostConfigure<TimeMachineOptions>(options => options.Handler = ofFirst);
        };
        builder.ConfigureSilo((_, silo) =>
        {
            if (configure is not null)
            {
                silo.AddTimeMachine();
                configure(silo.Services);
            }

            silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, FailedStart>();
            silo.Services.UseTimeProviderForBackgroundAreas(TimeProvider.System);
        });
        var silos = builder.Build();
        await silos.DeployAsync();
        configure = configureSecond;
        return new(silos);
    }

    /// <summary>Shortens the wait of the start, and the pauses of the check.</summary>
    private sealed class HastyClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? dueTime / 20 : dueTime, period);
    }

    private sealed class Outage() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        public bool IsOver { get; set; }

        public int FailureCount { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token)
        {
            if (IsOver)
            {
                return base.SendAsync(request, token);
            }

            // Only the check reads the database, and it does so after its ping.
            FailureCount += request.RequestUri!.AbsolutePath.StartsWith("/database/", StringComparison.Ordinal) ? 1 : 0;
            throw new HttpRequestException("The node is down.");
        }
    }
}
