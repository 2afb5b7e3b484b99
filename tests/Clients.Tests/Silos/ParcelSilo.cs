using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.TestingHost;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>The silo of one of several applications that share a test server.</summary>
internal sealed class ParcelSilo(InProcessTestCluster silos) : IAsyncDisposable
{
    public IServiceProvider Services => silos.Silos[0].ServiceProvider;

    public IJobScheduler Jobs => Services.GetRequiredService<IJobScheduler>();

    public IGrainFactory Grains => Services.GetRequiredService<IGrainFactory>();

    public Inbox Inbox => Services.GetRequiredService<Inbox>();

    /// <summary>The silo that has started last gets the jobs of its routes.</summary>
    public static async Task<ParcelSilo> StartAsync(
        TimeMachineTestServer server, string serviceId, Action<TimeMachineBuilder> configure)
    {
        var builder = new InProcessTestClusterBuilder(1)
        {
            Options = { ConfigureFileLogging = false, ServiceId = serviceId },
        };
        builder.ConfigureSilo((_, silo) =>
        {
            configure(silo.AddTimeMachine(new ConfigurationBuilder().Build()));
            server.AddTo(silo.Services);

            // The silo's own timers need the real clock.
            silo.Services.AddSingleton<Inbox>().Replace(ServiceDescriptor.Singleton(TimeProvider.System));
        });
        var silos = builder.Build();
        await silos.DeployAsync();
        var started = new ParcelSilo(silos);
        await server.ConnectWorkersAsync(started.Services);
        return started;
    }

    public GrainJob<T> JobOf<T>(T data) => Grains.GetGrain<IParcelGrain<T>>("a").JobFor(data);

    public ValueTask DisposeAsync() => silos.DisposeAsync();
}
