using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

/// <summary>Passes each job to the <see cref="JobHandler{T}"/> of its collection, and each notification to that of
/// <see cref="JobNotification"/>. A job that has none is declined, because another worker or the next deployment may
/// have one.</summary>
internal static class TypedHandlers
{
    /// <summary>Returns the handler of a route's jobs, and logs each type of that route that it will decline.</summary>
    /// <exception cref="InvalidOperationException">A handler lacks a service.</exception>
    public static JobHandler Create(IServiceProvider services, string route, WorkerLog log)
    {
        // A test server runs workers without a host, whose start would have checked this.
        if (services.GetService<SteppedWorkers>() is not null)
        {
            HandlerCheck.RunAll(services);
        }

        var types = services.GetRequiredService<JobTypes>();
        var registered = services.GetService<IServiceProviderIsService>();
        foreach (var type in types.All.Where(type => type.Route == route))
        {
            if (registered?.IsService(type.Accept(new HandlerType())) == false)
            {
                log.Warn($"The jobs of the collection '{type.Collection}' will be declined. {NoHandlerOf(type)}");
            }
        }

        return (job, token) => HandleAsync(types, route, job, token);
    }

    /// <summary>Passes a notification to the application's handler of notifications.</summary>
    public static Task<JobOutcome> NotifyAsync(JobNotification notification, PulledJob job, CancellationToken token) =>
        job.Services!.GetService<JobHandler<JobNotification>>() is { } handler
            ? handler.HandleAsync(notification, ContextOf(job), token)
            : Task.FromResult(JobOutcome.Decline.Because(notification.DescribeUnhandled()));

    private static Task<JobOutcome> HandleAsync(JobTypes types, string route, PulledJob job, CancellationToken token)
    {
        if (JobNotification.Of(job.Id, job.Meta) is { } notification)
        {
            return types.Find(job.Collection) is { } registered && notification.IsFor(registered.Route, route)
                ? registered.Accept(new TypedCall(job, token))
                : NotifyAsync(notification, job, token);
        }

        return types.Find(job.Collection, job.Id) is { } type
            ? type.Accept(new TypedCall(job, token))
            : Task.FromResult(JobOutcome.Decline.Because(types.WhyUnknown(job.Collection)));
    }

    private static AttemptContext ContextOf(PulledJob job) => new()
    {
        JobId = job.Id,
        Collection = job.Collection,
        WebhookId = job.WebhookId,
        Attempt = job.Attempt,
        TriggerTime = job.TriggerTime,
        Fence = job.Fence,
        NominalTime = job.NominalTime,
        Tags = job.Tags,
        Progress = job.Progress,
        Held = job.Held,
    };

    private static string NoHandlerOf(JobType type) => $"No handler of {type.DataType.Name} is registered.";

    private sealed class HandlerType : IJobTypeVisitor<Type>
    {
        Type IJobTypeVisitor<Type>.Visit<T>(JobType<T> type) => typeof(JobHandler<T>);
    }

    private sealed class TypedCall(PulledJob job, CancellationToken token) : IJobTypeVisitor<Task<JobOutcome>>
    {
        Task<JobOutcome> IJobTypeVisitor<Task<JobOutcome>>.Visit<T>(JobType<T> type)
        {
            if (type.Format.FindOtherOwner(job.Meta) is { } owner)
            {
                return Task.FromResult(JobOutcome.Decline.Because(
                    $"It belongs to the service '{owner}', and this is '{type.Format.Owner}'. "
                    + "Give each service its own route or database."));
            }

            if (job.Services!.GetService<JobHandler<T>>() is not { } handler)
            {
                return Task.FromResult(JobOutcome.Decline.Because(NoHandlerOf(type)));
            }

            return handler.HandleAsync(type.ReadArrived(job.Id, job.Meta), ContextOf(job), token);
        }
    }
}
