using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Fails the start if a handler cannot run or a type would lose data, and warns of each handler that no job
/// can reach.</summary>
internal sealed partial class HandlerStartup(IServiceProvider services) : IHostedLifecycleService
{
    private bool RunsJobs => services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.RunsJobs;

    /// <summary>An instance that only schedules jobs need not have the services of their handlers.</summary>
    private bool RunsHandlers => RunsJobs || services.GetRequiredService<JobTypes>().HasWebhookEndpoint;

    /// <summary>Runs before any route is declared, and before any worker takes a job.</summary>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        if (RunsHandlers)
        {
            HandlerCheck.RunAll(services);
        }

        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = services.GetRequiredService<JobTypes>();
        return Task.CompletedTask;
    }

    /// <summary>An application with a <c>Startup</c> class has mapped its webhooks only now.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        if (!RunsJobs || services.GetService<ILogger<JobTypes>>() is not { } log)
        {
            return Task.CompletedTask;
        }

        var types = services.GetRequiredService<JobTypes>();
        foreach (var handled in services.GetServices<HandledType>().Distinct())
        {
            if (FindRemedy(handled.DataType, types) is { } remedy)
            {
                LogUnreachable(log, handled.DataType.Name, remedy);
            }
        }

        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <returns>Null if a worker or a webhook may pass jobs to the type's handler.</returns>
    private string? FindRemedy(Type job, JobTypes types)
    {
        var served = services.GetServices<RegisteredWorker>().Select(static worker => worker.Route).ToList();
        if (types.All.FirstOrDefault(type => type.DataType == job) is not { Route: var route })
        {
            if (job != typeof(JobNotification))
            {
                return $"Register its type with AddJob<{job.Name}>.";
            }

            return served.Count > 0 || types.HasWebhookEndpoint ? null : "Call AddWorker for the route of its jobs.";
        }

        if (served.Contains(route))
        {
            return null;
        }

        if (services.GetServices<Declaration>().OfType<RouteDeclaration>()
            .Any(declared => declared.Id == route && declared.Route.Type == "pull"))
        {
            return $"Call AddWorker(\"{route}\").";
        }

        return types.HasWebhookEndpoint ? null : $"Call AddWorker(\"{route}\"), or MapTimeMachineWebhooks.";
    }

    [LoggerMessage(LogLevel.Warning, "No job reaches the handler of {JobType} in this application. {Remedy}")]
    private static partial void LogUnreachable(ILogger logger, string jobType, string remedy);
}

/// <summary>Registered with each handler of the application.</summary>
internal sealed record HandledType(Type DataType);
