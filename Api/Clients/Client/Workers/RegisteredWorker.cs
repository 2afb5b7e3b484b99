using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>A worker that an application has registered.</summary>
internal sealed record RegisteredWorker(
    string Route, WorkerOptions Options, Func<IServiceProvider, JobHandler> HandlerOf)
{
    /// <summary>Creates the worker. Its failures go to the application's log.</summary>
    public JobWorker Create(IServiceProvider services)
    {
        var log = services.GetService<ILogger<JobWorker>>();
        return services.GetRequiredService<TimeMachineClient>().Worker(Route, Options with { OnError = Report });

        void Report(string text, Exception? error)
        {
            if (log is not null)
            {
                log.WorkerFailed(error, Route, text);
            }

            Options.OnError?.Invoke(text, error);
        }
    }

    /// <summary>Returns a handler that passes each job to the <see cref="IJobHandler{T}"/> of its collection. A job
    /// that has none is tried again, because the next deployment may have one.</summary>
    public static JobHandler TypedHandlerOf(IServiceProvider services)
    {
        var types = services.GetRequiredService<JobTypes>();
        return (job, token) => (types.Find(job.Collection)
                ?? throw new InvalidOperationException($"No job type has the collection '{job.Collection}'."))
            .Accept(new TypedCall(services, job, token));
    }

    private sealed class TypedCall(IServiceProvider services, PulledJob job, CancellationToken token)
        : IJobTypeVisitor<Task<JobResult>>
    {
        async Task<JobResult> IJobTypeVisitor<Task<JobResult>>.Visit<T>(JobType<T> type)
        {
            var scope = services.CreateAsyncScope();
            await using var _ = scope.ConfigureAwait(false);
            var handler = scope.ServiceProvider.GetService<IJobHandler<T>>()
                ?? throw new InvalidOperationException($"No IJobHandler<{typeof(T).Name}> is registered.");
            var data = JsonSerializer.Deserialize(job.Meta, type.Json)
                ?? throw new JsonException($"The meta is null, and not a {typeof(T).Name}.");
            var context = new WebhookContext(job.WebhookId, job.Id, job.Attempt, job.TriggerTime, job.Fence)
            {
                NominalTime = job.NominalTime,
            };
            return await handler.HandleAsync(data, context, token).ConfigureAwait(false);
        }
    }
}
