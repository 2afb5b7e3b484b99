using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Metadata;
using Orleans.Timers;

namespace TimeMachine.Orleans;

/// <content>Registers the provider of reminders.</content>
public static partial class TimeMachineSilos
{
    /// <summary>Orleans does not limit the ticks that run at once, and a tick only waits for its grain.</summary>
    private static readonly WorkerOptions TickWorker =
        new() { Slots = TimeMachineOptions.SlotsMax, PullInterval = PullInterval };

    /// <summary>Runs the reminders of all grains on the cluster's schedules, and declares their pull route
    /// <c>reminders</c>. It needs the settings of <c>AddTimeMachine</c>. If Orleans' own provider was registered
    /// before, its reminders keep ticking until <see cref="ReminderTransfer"/> imports them.</summary>
    /// <param name="silo">The application's silo.</param>
    /// <param name="worker">The worker's settings. Default: 10,000 slots.</param>
    public static ISiloBuilder UseTimeMachineReminders(this ISiloBuilder silo, WorkerOptions? worker = null) =>
        silo.ConfigureTimeMachineReminders(settings => settings.Worker = worker);

    /// <summary>Use it instead of <see cref="UseTimeMachineReminders"/> to change more settings.</summary>
    /// <param name="silo">The application's silo.</param>
    /// <param name="configure">Changes the settings.</param>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    public static ISiloBuilder ConfigureTimeMachineReminders(this ISiloBuilder silo, Action<ReminderSettings> configure)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(configure);
        var settings = new ReminderSettings();
        configure(settings);
        ArgumentException.ThrowIfNullOrEmpty(settings.Route);
        AddGuards(silo);
        AddReminderRegistry(silo.Services);
        silo.AddGrainExtension<IReminderExtension, ReminderExtension>();
        silo.Services.AddSingleton(settings).AddSingleton<ReminderStore>().AddSingleton<ReminderTicks>()
            .AddSingleton<OlderReminders>().AddSingleton<OrleansReminders>().AddSingleton<ReminderCallLimit>()
            .AddSingleton<ReminderWarnings>().AddSingleton(static services => new ReminderTransfer(services));
        silo.Services.TryAddSingleton<IReminderTable, DashboardTable>();
        var builder = silo.Services.AddTimeMachine(static _ => { }).DeclareRouteIfUndeclared(settings.Route);
        foreach (var route in new[] { settings.Route, settings.FormerRoute }.OfType<string>().Distinct())
        {
            builder.AddWorker(
                route,
                settings.Worker?.Over(TickWorker) ?? TickWorker,
                static services => services.GetRequiredService<ReminderTicks>().TickAsync);
        }

        return silo;
    }

    private static void AddReminderRegistry(IServiceCollection services)
    {
        var registry = ServiceDescriptor.Singleton<IReminderRegistry, ScheduledReminders>();
        services.RemoveAll<IReminderRegistry>().Add(registry);
        services.AddSingleton<ReminderHosts>().AddSingleton<IGrainPropertiesProvider>(new ReminderHosts.Marker(
            () => services.Last(static one => one.ServiceType == typeof(IReminderRegistry)) == registry));
    }
}
