using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Client;

/// <summary>Registers job types and extensions after <c>AddTimeMachine</c>.</summary>
public sealed partial class TimeMachineBuilder
{
    private const string UsesReflection = "It serializes by reflection. Use the overload with a JsonTypeInfo.";

    internal TimeMachineBuilder(IServiceCollection services) => Services = services;

    /// <summary>The application's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Sets <see cref="TimeMachineOptions.TokenProvider"/>. Each call gets a new scope of services.</summary>
    public TimeMachineBuilder UseTokenProvider(Func<IServiceProvider, CancellationToken, Task<string>> provider)
    {
        ArgumentNullException.ThrowIfNull(provider);
        Services.AddOptions<TimeMachineOptions>().Configure<IServiceScopeFactory>(
            (options, scopes) => options.TokenProvider = token => ProvideAsync(scopes, token));
        return this;

        async Task<string> ProvideAsync(IServiceScopeFactory scopes, CancellationToken token)
        {
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                return await provider(scope.ServiceProvider, token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Registers a job type, which is serialized with the web defaults of System.Text.Json.</summary>
    /// <param name="collection">Its collection. To change it, see <see cref="AddFormerCollection"/>.</param>
    /// <param name="route">The id of the route that leads to its handler.</param>
    /// <param name="tags">Returns the tags of a job, by which searches and bulk operations find it. The jobs of a
    /// schedule get them together with <see cref="Recurrence.Tags"/>.</param>
    /// <exception cref="ArgumentException">The type or the collection is already registered.</exception>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    public TimeMachineBuilder AddJob<T>(
        string collection, string route, Func<T, Dictionary<string, string>>? tags = null) =>
        Add(new JobType<T>(collection, route, JsonSerializerOptions.Web, tags));

    /// <summary>Registers a job type with its own serialization. This overload works with trimming and Native AOT.
    /// </summary>
    /// <param name="collection">Its collection. To change it, see <see cref="AddFormerCollection"/>.</param>
    /// <param name="route">The id of the route that leads to its handler.</param>
    /// <param name="json">Converts an object to the job's data, and back.</param>
    /// <param name="tags">Returns the tags of a job, by which searches and bulk operations find it. The jobs of a
    /// schedule get them together with <see cref="Recurrence.Tags"/>.</param>
    /// <exception cref="ArgumentException">The type or the collection is already registered.</exception>
    public TimeMachineBuilder AddJob<T>(
        string collection, string route, JsonTypeInfo<T> json, Func<T, Dictionary<string, string>>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(json);
        return Add(new JobType<T>(collection, route, json, tags));
    }

    /// <summary>Registers the handler of a job type as a scoped service. It serves webhooks and workers. The
    /// handler of <see cref="JobNotification"/> gets the messages about dead jobs and overdue schedules.</summary>
    /// <remarks>If neither a worker nor a webhook can reach the handler, the start logs a warning.</remarks>
    public TimeMachineBuilder AddHandler<
        TJob, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>()
        where THandler : JobHandler<TJob>
    {
        Services.AddScoped<JobHandler<TJob>, THandler>();
        NoteHandler<TJob>();
        return this;
    }

    /// <summary>Registers a scoped middleware around the handlers of all workers. The first one is the outermost.
    /// </summary>
    public TimeMachineBuilder AddWorkerMiddleware<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TMiddleware>()
        where TMiddleware : class, IWorkerMiddleware
    {
        Services.AddScoped<IWorkerMiddleware, TMiddleware>();
        return this;
    }

    /// <summary>Registers a middleware for all typed jobs that this application schedules. They run in the order of
    /// their registration. If it needs a scoped service, so does <see cref="IJobScheduler"/>.</summary>
    public TimeMachineBuilder AddSchedulingMiddleware<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TMiddleware>()
        where TMiddleware : class, ISchedulingMiddleware
    {
        Services.AddTransient<ISchedulingMiddleware, TMiddleware>();
        return this;
    }

    /// <summary>Runs a worker as a hosted service. It passes the jobs of a pull route to their handlers, and declines
    /// those that have none. It never stops the host: see <see cref="WorkerHealthCheck"/>.</summary>
    /// <param name="route">The id of the pull route. The worker waits until it exists.</param>
    /// <param name="slots">How many jobs run at once: 1 to 10,000.</param>
    public TimeMachineBuilder AddWorker(string route, int slots = WorkerOptions.SlotsDefault) =>
        AddWorker(route, new WorkerOptions { Slots = slots });

    /// <summary>Runs a worker as a hosted service, with all its settings.</summary>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    public TimeMachineBuilder AddWorker(string route, WorkerOptions options) =>
        Add(new RegisteredWorker(route, options, null));

    /// <summary>Runs a worker that passes all jobs of its route to one handler, whatever their collections. The
    /// handler is created once, and finds each job's scope in <see cref="PulledJob.Services"/>. If the route also
    /// gets notifications, <see cref="JobNotification.Of"/> tells them from jobs.</summary>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    public TimeMachineBuilder AddWorker(string route, WorkerOptions options, Func<IServiceProvider, JobHandler> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(new RegisteredWorker(route, options, handler));
    }

    private TimeMachineBuilder Add(RegisteredWorker worker)
    {
        var (route, options, _) = worker;
        ArgumentException.ThrowIfNullOrEmpty(route);
        ArgumentNullException.ThrowIfNull(options);
        options.Check();
        Services.AddSingleton(worker).AddSingleton<IHostedService>(services => new WorkerService(worker, services));
        Services.TryAddSingleton<WorkerPool>();
        return this;
    }
}
