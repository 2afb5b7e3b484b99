using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace TimeMachine.Orleans;

/// <summary>Registers and schedules the jobs of grains.</summary>
public static class GrainJobs
{
    /// <summary>The pull route on which the worker of each silo waits.</summary>
    public const string Route = "grains";

    /// <summary>Declares a type of job that arrives at an <see cref="IGrainWithJobs{T}"/> or an
    /// <see cref="IGrainJobHandler{T}"/>, with its route, collection and worker, as <c>AddJobType</c> does.</summary>
    /// <param name="builder">The result of <c>silo.AddTimeMachine</c>. Other processes can only schedule such jobs.
    /// </param>
    /// <param name="options">The options of any job type. The default name is that of <typeparamref name="T"/>.</param>
    /// <exception cref="ArgumentException">The type or its name is already registered, or the options contradict each
    /// other or name a webhook.</exception>
    [OverloadResolutionPriority(1)]
    public static TimeMachineBuilder AddGrainJob<T>(
        this TimeMachineBuilder builder, JobTypeOptions<GrainJob<T>>? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        options ??= new();
        if (options.ToRoute().Type != "pull")
        {
            throw new ArgumentException("A grain's job needs a worker, so Route must not have a WebhookUrl.");
        }

        var name = options.Name ?? JobTypeNames.Of(typeof(T));
        var type = TypeOf(name, name, options.Tags, serviceId: null);
        if (AddHandler<T>(builder) is not { } silo)
        {
            builder.AddJobs(type, options with { Schedule = null });
            return builder;
        }

        builder.AddJobs(type, options);
        var worker = options.Worker?.Over(silo.Options) ?? silo.Options;
        return builder.AddOwnRoute(name, options with { Worker = worker });
    }

    /// <summary>Registers a type of grain job that shares the route <see cref="Route"/> with other types.</summary>
    /// <param name="builder">The result of <c>silo.AddTimeMachine</c>. Other processes can only schedule such jobs.
    /// </param>
    /// <param name="collection">The collection of these jobs, which no other type shares.</param>
    public static TimeMachineBuilder AddGrainJob<T>(this TimeMachineBuilder builder, string collection) =>
        builder.AddGrainJob(collection, new GrainJobOptions<T>());

    /// <summary>Registers a type of grain job with a route, tags or a service that you choose.</summary>
    /// <exception cref="ArgumentException">The type or the collection is already registered.</exception>
    public static TimeMachineBuilder AddGrainJob<T>(
        this TimeMachineBuilder builder, string collection, GrainJobOptions<T> options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        builder.Add(TypeOf(collection, options.Route, options.Tags, options.ServiceId));
        if (AddHandler<T>(builder) is { } silo
            && !builder.Registered<RegisteredWorker>().Any(worker => worker.Route == options.Route))
        {
            builder.DeclareRouteIfUndeclared(options.Route, takesDefaults: true).AddWorker(options.Route, silo.Options);
        }

        return builder;
    }

    /// <summary>Returns a job for a grain, to be passed to an <see cref="IJobScheduler"/>.</summary>
    /// <param name="grain">A reference to a grain, or <c>this</c> inside it.</param>
    /// <param name="data">What the grain receives.</param>
    public static GrainJob<T> JobFor<T>(this IGrainWithJobs<T> grain, T data) => grain.GetGrainId().JobFor(data);

    /// <inheritdoc cref="JobFor{T}(IGrainWithJobs{T}, T)"/>
    public static GrainJob<T> JobFor<T>(this IGrainJobHandler<T> grain, T data) => grain.GetGrainId().JobFor(data);

    /// <summary>Returns a job for the grain with this id. It needs no connection to the grain's cluster.</summary>
    public static GrainJob<T> JobFor<T>(this GrainId grain, T data) => new(GrainIdText.Of(grain), data);

    private static JobType<GrainJob<T>> TypeOf<T>(
        string collection, string route, Func<GrainJob<T>, Dictionary<string, string>>? tags, string? serviceId)
    {
        var json = JsonSerializerOptions.Web.GetTypeInfo<GrainJob<T>>();
        var losses = TypeLosses.Find(json);
        return new(collection, route, json, job => WithGrainTag(tags?.Invoke(job), job.Grain))
        {
            NewerTag = GrainNames.GrainTag,
            Losses = losses.Count == 0 || GrainSerializers.Standalone.CanSerialize<T>() ? [] : losses,
            FormatOf = (services, report) => new GrainJobFormat<T>(
                json, report, GrainSerializers.Of(services), serviceId ?? ServiceIdOf(services, route)),
            IsHandledBy = services => ServiceIdOf(services, route) is not null,
        };
    }

    private static Dictionary<string, string> WithGrainTag(Dictionary<string, string>? own, string grain)
    {
        var tags = TagsConverter.Copy(own);
        if (GrainIdText.TryParse(grain, out var id))
        {
            tags.TryAdd(GrainNames.GrainTag, GrainNames.TagOf($"{id}"));
        }

        return tags;
    }

    /// <returns>Null if the process only schedules jobs.</returns>
    private static SiloWorkers? AddHandler<T>(TimeMachineBuilder builder)
    {
        // A process that only schedules has no grain factory, and the check of its services must not ask for one.
        builder.Services.AddScoped<JobHandler<GrainJob<T>>>(static services => new GrainJobHandler<T>(services))
            .TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, GrainJobTraces>());
        return builder.Registered<SiloWorkers>().LastOrDefault();
    }

    /// <summary>An Orleans client may have any <c>ServiceId</c>, and a silo without a worker schedules for others.
    /// </summary>
    private static string? ServiceIdOf(IServiceProvider services, string route) =>
        services.GetService<ILocalSiloDetails>() is not null
        && services.GetServices<RegisteredWorker>().Any(worker => worker.Route == route)
            ? services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId
            : null;
}

/// <summary>A silo registers this, so that each route of its grain jobs gets a worker.</summary>
internal sealed record SiloWorkers(WorkerOptions Options);
