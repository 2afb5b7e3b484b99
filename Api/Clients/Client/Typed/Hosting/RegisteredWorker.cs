using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>A worker that an application has registered.</summary>
/// <param name="Route">The id of its route.</param>
/// <param name="Options">Its settings.</param>
/// <param name="HandlerOf">Returns the handler of all its jobs; null if each job type has its own.</param>
internal sealed record RegisteredWorker(
    string Route, WorkerOptions Options, Func<IServiceProvider, JobHandler>? HandlerOf)
{
    /// <summary>Creates the worker, and a handler that gives each job a service scope and the middleware.</summary>
    public (JobWorker Worker, JobHandler Handler) Create(IServiceProvider services)
    {
        var options = services.GetService<JobDefaults>()?.Worker is { } defaults ? Options.Over(defaults) : Options;
        var worker = services.GetRequiredService<WorkerPool>().Create(Route, options with
        {
            Logger = options.Logger ?? services.GetService<ILogger<JobWorker>>(),
            Meters = services.GetService<IMeterFactory>(),
            IsHosted = true,
        });
        worker.HostStopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        var handler = HandlerOf is null ? TypedHandlers.Create(services, Route, worker.Parts.Log) : HandlerOf(services);
        JobHandler inScope = (job, token) => HandleInScopeAsync(services, handler, job, token);
        worker.Parts.Exclusive = ExclusiveOf(worker.Parts, services);
        return (worker, worker.Parts.Exclusive?.Wrap(inScope) ?? inScope);
    }

    /// <summary>Returns null unless the route is exclusive. A test server runs one handler at a time by itself.
    /// </summary>
    private ExclusiveWorker? ExclusiveOf(WorkerParts worker, IServiceProvider services) =>
        services.GetService<SteppedWorkers>() is null
        && services.GetServices<ExclusiveRoute>().FirstOrDefault(other => other.Route == Route) is { } exclusive
            ? new(exclusive.Group, services.GetRequiredService<TimeMachineClient>(), worker.Log, worker.Health.Locks)
            : null;

    private static async Task<JobOutcome> HandleInScopeAsync(
        IServiceProvider services, JobHandler handler, PulledJob job, CancellationToken token)
    {
        var scope = services.CreateAsyncScope();
        await using var _ = scope.ConfigureAwait(false);
        NextHandler last = async (passed, stop) =>
            JobOutcome.Require(await handler(passed, stop).ConfigureAwait(false));
        var chain = scope.ServiceProvider.GetServices<IWorkerMiddleware>().Reverse().Aggregate(last, Wrap);
        return await chain(job with { Services = scope.ServiceProvider }, token).ConfigureAwait(false);
    }

    private static NextHandler Wrap(NextHandler next, IWorkerMiddleware middleware) =>
        (job, token) => middleware.InvokeAsync(job, next, token);
}
