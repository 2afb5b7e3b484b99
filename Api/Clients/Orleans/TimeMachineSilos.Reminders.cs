using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Timers;

namespace TimeMachine.Orleans;

/// <content>Registers the provider of reminders.</content>
public static partial class TimeMachineSilos
{
    /// <summary>Runs the reminders of all grains on the cluster's schedules, on the pull route <c>reminders</c>. It
    /// replaces any other provider of reminders, and needs the settings of <c>AddTimeMachine</c>.</summary>
    /// <param name="silo">The application's silo.</param>
    /// <param name="worker">The worker's settings. Default: 128 slots.</param>
    public static ISiloBuilder UseTimeMachineReminders(this ISiloBuilder silo, WorkerOptions? worker = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.Services.AddSingleton<ScheduledReminders>().RemoveAll<IReminderRegistry>()
            .AddSingleton<IReminderRegistry>(static services => services.GetRequiredService<ScheduledReminders>());
        silo.Services.AddTimeMachine(static _ => { }).AddWorker(
            ScheduledReminders.Route,
            worker ?? Worker,
            static services => services.GetRequiredService<ScheduledReminders>().TickAsync);
        return silo;
    }
}
