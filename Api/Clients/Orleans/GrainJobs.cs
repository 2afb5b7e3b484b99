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

    /// <summary>Registers a type of job that arrives at an <see cref="IGrainJobHandler{T}"/> or an
    /// <see cref="IGrainWithJobs{T}"/>.</summary>
    /// <param name="builder">The result of <c>silo.AddTimeMachine</c>. Other processes can only schedule such jobs.
    /// </param>
    /// <param name="collection">The collection of these jobs, which no other type shares.</param>
    public static TimeMachineBuilder AddGrainJob<T>(this TimeMachineBuilder builder, string collection) =>
        builder.AddGrainJob(collection, new GrainJobOptions<T>());

    /// <summary>Registers a type of grain job with its own route, tags or service.</summary>
    /// <exception cref="ArgumentException">The type or the collection is already registered.</exception>
    public static TimeMachineBuilder AddGrainJob<T>(
        this TimeMachineBuilder builder, string collection, GrainJobOptions<T> options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        var json = JsonSerializerOptions.Web.GetTypeInfo<GrainJob<T>>();
        var losses = TypeLosses.Find(json);
        builder.Add(new JobType<GrainJob<T>>(collection, options.Route, json, options.Tags)
        {
            Losses = losses.Count == 0 || GrainSerializers.Standalone.CanSerialize<T>() ? [] : losses,
            FormatOf = (services, report) => new GrainJobFormat<T>(
                json, report, GrainSerializers.Of(services), options.ServiceId ?? ServiceIdOf(services, options.Route)),
            IsHandledBy = services => ServiceIdOf(services, options.Route) is not null,
        });

        // A process that only schedules has no grain factory, and the check of its services must not ask for one.
        builder.Services.AddScoped<JobHandler<GrainJob<T>>>(static services => new GrainJobHandler<T>(services))
            .TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, GrainJobTraces>());
        if (builder.Registered<SiloWorkers>().LastOrDefault() is { } silo
            && !builder.Registered<RegisteredWorker>().Any(worker => worker.Route == options.Route))
        {
            builder.AddWorker(options.Route, silo.Options);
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
