using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Reminders;
using Orleans.TestingHost;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>An application's silo, whose jobs and reminders follow the clock of a test server.</summary>
internal sealed class AlarmSilo(TimeMachineTestServer server, InProcessTestCluster silos, Rings rings)
    : IAsyncDisposable
{
    public TimeMachineTestServer Server => server;

    public Rings Rings => rings;

    public IServiceProvider Services => silos.Silos[0].ServiceProvider;

    public static async Task<AlarmSilo> StartAsync(bool hasOurReminders = true)
    {
        var (server, rings) = (await TimeMachineTestServer.StartAsync(), new Rings());
        var builder = new InProcessTestClusterBuilder(1) { Options = { ConfigureFileLogging = false } };
        builder.ConfigureSilo((_, silo) =>
        {
            silo.AddTimeMachine(new ConfigurationBuilder().Build()).AddGrainJob<Snooze>("snoozes");
            silo = hasOurReminders ? silo.UseTimeMachineReminders() : silo.UseInMemoryReminderService();
            server.AddTo(silo.Services);

            // The silo's own timers need the real clock.
            silo.Services.AddSingleton(rings).Replace(ServiceDescriptor.Singleton(TimeProvider.System))
                .AddKeyedSingleton<TimeProvider>(ReminderTimeProviderNames.Reminders, server.Time);
        });
        var silos = builder.Build();
        await silos.DeployAsync();
        var started = new AlarmSilo(server, silos, rings);
        await server.ConnectWorkersAsync(started.Services);
        return started;
    }

    public IAlarmGrain Alarm(string name) => Services.GetRequiredService<IGrainFactory>().GetGrain<IAlarmGrain>(name);

    public async ValueTask DisposeAsync()
    {
        await silos.DisposeAsync();
        await server.DisposeAsync();
    }
}
