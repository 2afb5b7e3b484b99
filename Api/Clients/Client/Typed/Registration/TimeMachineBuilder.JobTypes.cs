using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace TimeMachine.Client;

public sealed partial class TimeMachineBuilder
{
    /// <summary>Declares a job type with its route, collection, handler and worker. The handler's first parameter is
    /// the job. For options, call <see cref="AddJobType{TJob}(Delegate, JobTypeOptions{TJob})"/>.</summary>
    /// <inheritdoc cref="AddJobType{TJob}(Delegate, JobTypeOptions{TJob})" path="/remarks|/exception"/>
    [RequiresUnreferencedCode(HandlerMethod.UsesReflection)]
    [RequiresDynamicCode(HandlerMethod.UsesReflection)]
    public TimeMachineBuilder AddJobType(Delegate handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        var job = HandlerMethod.ParametersOf(handler).FirstOrDefault()?.ParameterType
            ?? throw new ArgumentException("The handler needs its job as the first parameter.", nameof(handler));

        // The name's error is clearer than that of a type which cannot be a generic argument.
        _ = JobTypeNames.Of(job);
        var add = typeof(TimeMachineBuilder)
            .GetMethod(nameof(AddInferred), BindingFlags.NonPublic | BindingFlags.Instance)!
            .MakeGenericMethod(job)
            .CreateDelegate<Func<Delegate, TimeMachineBuilder>>(this);
        return add(handler);
    }

    /// <summary>Declares a job type with its route, collection, handler and worker.</summary>
    /// <remarks>The handler's parameters get the job, an <see cref="AttemptContext"/>, a
    /// <see cref="CancellationToken"/>, and services from the scope of the attempt. A missing service fails the
    /// application's start. The handler returns nothing, a task or a <see cref="JobOutcome"/>. A new route keeps its
    /// succeeded jobs. A job that lacks a required member fails its attempt.</remarks>
    /// <exception cref="ArgumentException">The type or its name is already registered, the options contradict each
    /// other, or the handler is <c>async void</c> or returns another value.</exception>
    [RequiresUnreferencedCode(HandlerMethod.UsesReflection)]
    [RequiresDynamicCode(HandlerMethod.UsesReflection)]
    public TimeMachineBuilder AddJobType<TJob>(Delegate handler, JobTypeOptions<TJob>? options = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return AddWithHandler(HandlerMethod.Of(typeof(TJob), handler), options ?? new());
    }

    /// <summary>Declares a job type with its route, collection, handler and worker. The handler is a class with a
    /// public method <c>HandleAsync</c> or <c>Handle</c> that takes the job. It becomes a scoped service, unless you
    /// register it yourself.</summary>
    /// <inheritdoc cref="AddJobType{TJob}(Delegate, JobTypeOptions{TJob})" path="/remarks|/exception"/>
    [RequiresUnreferencedCode(HandlerMethod.UsesReflection)]
    [RequiresDynamicCode(HandlerMethod.UsesReflection)]
    public TimeMachineBuilder AddJobType<TJob, THandler>(JobTypeOptions<TJob>? options = null)
        where THandler : class
    {
        var handler = typeof(THandler);
        AddWithHandler(HandlerMethod.Of<TJob>(handler), options ?? new());
        if (!handler.IsAbstract)
        {
            Services.TryAddScoped(handler);
        }

        Services.AddSingleton(HandlerCheck.OfClass(typeof(TJob), handler, Services));
        return this;
    }

    [RequiresUnreferencedCode(HandlerMethod.UsesReflection)]
    [RequiresDynamicCode(HandlerMethod.UsesReflection)]
    private TimeMachineBuilder AddInferred<TJob>(Delegate handler)
    {
        Services.AddSingleton(HandlerCheck.OfFirstParameter(typeof(TJob)));
        return AddJobType<TJob>(handler);
    }

    [RequiresUnreferencedCode(HandlerMethod.UsesReflection)]
    [RequiresDynamicCode(HandlerMethod.UsesReflection)]
    private TimeMachineBuilder AddWithHandler<TJob>(HandlerMethod handler, JobTypeOptions<TJob> options)
    {
        var name = options.Name ?? JobTypeNames.Of(typeof(TJob));
        RequireFreeName(name, typeof(TJob));
        if (typeof(TJob) != typeof(JobNotification))
        {
            AddJobs(new JobType<TJob>(name, name, JsonSerializerOptions.Web, options.Tags), options);
        }
        else if (options is not { Lane: null, Tags: null, Schedule: null })
        {
            throw new ArgumentException("The cluster creates notifications, so they take no Lane, Tags or Schedule.");
        }

        handler.AddTo<TJob>(Services);
        Services.AddSingleton(new HandlerCheck(typeof(TJob), handler.FindProblems));
        NoteHandler<TJob>();
        return AddOwnRoute(name, options);
    }

    /// <summary>Declares the route of a job type, and runs its worker.</summary>
    internal TimeMachineBuilder AddOwnRoute<TJob>(string name, JobTypeOptions<TJob> options)
    {
        var route = WithDefaults(name, options.ToRoute());
        var group = options.Exclusive is { } exclusive ? GroupOf(exclusive, route) : null;
        DeclareRoute(new(name, route) { JobType = typeof(TJob), IsNamed = options.Name is not null });
        var worker = options.Worker ?? new();
        if (group is not null)
        {
            AddToGroup(name, group);
            worker = worker with { Slots = 1 };
        }

        return route.Type == "pull" ? AddWorker(name, worker) : this;
    }

    private void AddToGroup(string route, ExclusiveGroup group)
    {
        if (!Registered<ExclusiveRoute>().Any())
        {
            DeclareRoute(new(ClusterLock.Home, RouteSpec.ForWorkers));
        }

        Services.AddSingleton(new ExclusiveRoute(route, group));
    }

    private ExclusiveGroup GroupOf(string name, RouteSpec route)
    {
        if (route.Type != "pull")
        {
            throw new ArgumentException("Exclusive needs a worker, so Route must not have a WebhookUrl.");
        }

        return Registered<ExclusiveRoute>().FirstOrDefault(other => other.Group.Name == name)?.Group ?? new(name);
    }

    /// <summary>Registers a job type with its lane and its schedule.</summary>
    internal void AddJobs<TJob>(JobType<TJob> type, JobTypeOptions<TJob> options)
    {
        Add(type);
        if (options.Lane is { } lane)
        {
            AddLane(lane);
        }

        if (options.Schedule is { } schedule)
        {
            var id = options.Lane?.Invoke(schedule.Job)?.Key ?? type.Collection;
            DeclareSchedule(schedule.Job, schedule.Recurrence, id, isOwn: true);
        }
    }

    private void RequireFreeName(string name, Type job)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (Registered<HandledType>().Any(handled => handled.DataType == job))
        {
            throw new ArgumentException($"{job} already has a handler.");
        }

        if (Registered<JobType>().FirstOrDefault(type => type.Collection == name && type.DataType != job) is { } other)
        {
            throw new ArgumentException(
                $"{job} and {other.DataType} both have the name '{name}'. Set the option Name for the newer type.");
        }
    }

    private void NoteHandler<TJob>() =>
        Services.AddSingleton(new HandledType(typeof(TJob))).AddHostedService<HandlerStartup>();
}
