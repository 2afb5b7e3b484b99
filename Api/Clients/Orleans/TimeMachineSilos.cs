using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace TimeMachine.Orleans;

/// <summary>Connects an application's silo to a cluster of Time Machine DB, by REST.</summary>
public static partial class TimeMachineSilos
{
    /// <summary>A pull and its receipt cost several times as much as a grain's call.</summary>
    private static TimeSpan PullInterval => TimeSpan.FromMilliseconds(25);

    /// <summary>A job mostly waits for its grain, so a silo runs more of them than other workers do.</summary>
    private static readonly WorkerOptions Worker = new() { SlotsIfUnset = 128, PullInterval = PullInterval };

    /// <summary>Gives the grains an <see cref="IJobScheduler"/>, with the settings from the section <c>TimeMachine</c>.
    /// It declares the route <see cref="GrainJobs.Route"/>, and runs a worker on it.</summary>
    /// <remarks>The silo does not start if another silo of its cluster uses another store or database.</remarks>
    /// <param name="silo">The application's silo.</param>
    /// <param name="worker">The settings of the worker of each route. Default: 128 slots.</param>
    public static TimeMachineBuilder AddTimeMachine(this ISiloBuilder silo, WorkerOptions? worker = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        return AddTo(silo, worker, silo.Services.AddTimeMachine());
    }

    /// <summary>Like <see cref="AddTimeMachine(ISiloBuilder, WorkerOptions)"/>, with the settings from another section.
    /// </summary>
    /// <param name="silo">The application's silo.</param>
    /// <param name="section">The client's settings, such as <c>Urls</c> and <c>ApiKey</c>.</param>
    /// <param name="worker">The settings of the worker of each route. Default: 128 slots.</param>
    public static TimeMachineBuilder AddTimeMachine(
        this ISiloBuilder silo, IConfiguration section, WorkerOptions? worker = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        return AddTo(silo, worker, silo.Services.AddTimeMachine(section));
    }

    private static TimeMachineBuilder AddTo(ISiloBuilder silo, WorkerOptions? worker, TimeMachineBuilder builder)
    {
        AddGuards(silo);
        var workers = new SiloWorkers(worker?.Over(Worker) ?? Worker);
        silo.AddGrainExtension<IGrainJobExtension, GrainJobExtension>().Services
            .AddSingleton(workers)
            .AddSingleton<DeadlineTurns>()
            .AddSingleton<RunningGrainJobs>()
            .AddSingleton<IIncomingGrainCallFilter>(static services => services.GetRequiredService<RunningGrainJobs>())
            .AddSingleton<IIncomingGrainCallFilter, ReplacedDeadlines>();
        return builder.DeclareRouteIfUndeclared(GrainJobs.Route, takesDefaults: true)
            .AddWorker(GrainJobs.Route, workers.Options);
    }

    /// <summary>Adds what both grain jobs and reminders need, once.</summary>
    private static void AddGuards(ISiloBuilder silo)
    {
        if (silo.Services.Any(static service => service.ServiceType == typeof(StoreCheck)))
        {
            return;
        }

        // These come first, so that all settings of the application replace them.
        var defaults = new ConfigureOptions<TimeMachineOptions>(ShortenWaits);
        silo.Services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TimeMachineOptions>>(defaults));
        silo.AddGrainService<StoreService>().Services.AddSingleton<StoreCheck>()
            .AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(static all => all.GetRequiredService<StoreCheck>());
    }

    /// <summary>Orleans gives a grain 30 s. Its caller must get our error before that, even if three nodes hang.
    /// </summary>
    private static void ShortenWaits(TimeMachineOptions options)
    {
        options.RetryFor = TimeSpan.FromSeconds(10);
        options.TryTimeout = TimeSpan.FromSeconds(5);
    }
}
