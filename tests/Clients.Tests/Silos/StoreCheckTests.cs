using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using TimeMachine.Clients.Tests.Start;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>A second silo joins one that runs.</summary>
[Collection(nameof(Environment.ExitCode))]
public sealed class StoreCheckTests
{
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

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(silos.StartAdditionalSiloAsync);

        Assert.StartsWith($"This silo keeps its jobs in the database '{database}' of the store ", refusal.Message);
        Assert.Contains($"the silo {silos.Silos[0].SiloAddress} keeps them in the database 'default'", refusal.Message);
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
        var joined = await silos.StartAdditionalSiloAsync();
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

        var start = silos.StartAdditionalSiloAsync();
        await StartingApplication.UntilAsync(() => Task.FromResult(start.IsCompleted || outage.FailureCount > 3));
        outage.IsOver = true;

        await Assert.ThrowsAsync<InvalidOperationException>(() => start.WaitAsync(CancellationToken.None));

        void AddLocalNode(IServiceCollection services)
        {
            second.AddTo(services);
            services.PostConfigure<TimeMachineOptions>(options => options.Gate = gate);
        }
    }

    private static async Task<InProcessTestCluster> StartAsync(
        TimeMachineTestServer first, Action<IServiceCollection> configureSecond, Outage? ofFirst = null)
    {
        var builder = new InProcessTestClusterBuilder(1) { Options = { ConfigureFileLogging = false } };
        Action<IServiceCollection> configure = services =>
        {
            first.AddTo(services);
            services.PostConfigure<TimeMachineOptions>(options => options.Handler = ofFirst);
        };
        builder.ConfigureSilo((_, silo) =>
        {
            silo.AddTimeMachine();
            configure(silo.Services);
            silo.Services.UseTimeProviderForBackgroundAreas(TimeProvider.System);
        });
        var silos = builder.Build();
        await silos.DeployAsync();
        configure = configureSecond;
        return silos;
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

            FailureCount++;
            throw new HttpRequestException("The node is down.");
        }
    }
}
