using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Reminders;
using Orleans.TestingHost;
using Orleans.Timers;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>An Orleans cluster whose reminders follow the clock of a test server. Its first silo runs the ticks.
/// </summary>
internal sealed class BellService(InProcessTestCluster silos, Ticks ticks, WatchedClock clock) : IAsyncDisposable
{
    public Ticks Ticks => ticks;

    public WatchedClock Clock => clock;

    public IServiceProvider Services => silos.Silos[0].ServiceProvider;

    public IReminderRegistry Registry => Services.GetRequiredService<IReminderRegistry>();

    public static Task<BellService> StartAsync(TimeMachineTestServer server, string service = "shop") =>
        StartAsync(server, service, static silo => silo.UseTimeMachineReminders());

    /// <summary>Starts one silo for each function.</summary>
    public static async Task<BellService> StartAsync(
        TimeMachineTestServer server, string service, params Action<ISiloBuilder>[] providers)
    {
        var ticks = new Ticks();
        var clock = new WatchedClock(server.Time);
        var pending = new Queue<Action<ISiloBuilder>>(providers);
        var builder = new InProcessTestClusterBuilder(1) { Options = { ConfigureFileLogging = false } };
        builder.Options.ServiceId = service;
        builder.ConfigureSilo((_, silo) =>
        {
            server.AddTo(silo.Services.AddTimeMachine(static _ => { }).Services);
            silo.Configure<ClusterOptions>(options => options.ServiceId = service);
            pending.Dequeue()(silo);

            // The silo's own timers need the real clock.
            silo.Services.AddSingleton(ticks).Replace(ServiceDescriptor.Singleton(TimeProvider.System))
                .AddKeyedSingleton<TimeProvider>(ReminderTimeProviderNames.Reminders, clock);
        });
        var silos = builder.Build();
        await silos.DeployAsync();
        var started = new BellService(silos, ticks, clock);
        while (pending.Count > 0)
        {
            await silos.StartAdditionalSiloAsync();
        }

        await started.Services.GetRequiredService<IClusterManifestProvider>().Updates
            .FirstAsync(manifest => manifest.Silos.Count == providers.Length);
        await server.ConnectWorkersAsync(started.Services);
        return started;
    }

    public static GrainId IdOf(string key) => GrainId.Create("bell", key);

    public IBellGrain Bell(string key) => Services.GetRequiredService<IGrainFactory>().GetGrain<IBellGrain>(key);

    public ValueTask DisposeAsync() => silos.DisposeAsync();
}
