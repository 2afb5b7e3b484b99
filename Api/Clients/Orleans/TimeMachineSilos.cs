using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Orleans;

/// <summary>Connects an application's silo to a cluster of Time Machine DB, by REST.</summary>
public static partial class TimeMachineSilos
{
    /// <summary>A job mostly waits for its grain, so a silo runs more of them than other workers do.</summary>
    private static readonly WorkerOptions Worker = new() { Slots = 128 };

    /// <summary>Gives the grains an <see cref="IJobScheduler"/>, and runs a worker on <see cref="GrainJobs.Route"/>.
    /// </summary>
    /// <param name="silo">The application's silo.</param>
    /// <param name="section">The client's settings, such as <c>Urls</c> and <c>ApiKey</c>.</param>
    /// <param name="worker">The settings of the worker of each route. Default: 128 slots.</param>
    public static TimeMachineBuilder AddTimeMachine(
        this ISiloBuilder silo, IConfiguration section, WorkerOptions? worker = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.AddGrainExtension<IGrainJobExtension, GrainJobExtension>().Services
            .AddSingleton<RunningGrainJobs>()
            .AddSingleton<IIncomingGrainCallFilter>(static services => services.GetRequiredService<RunningGrainJobs>());
        var workers = new SiloWorkers(worker ?? Worker);
        return silo.Services.AddSingleton(workers).AddTimeMachine(section).AddWorker(GrainJobs.Route, workers.Options);
    }
}
