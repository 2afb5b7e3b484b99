using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

public sealed partial class TimeMachineBuilder
{
    /// <summary>Names a collection that a job type had before. Its waiting jobs still reach the handler. The methods of
    /// <see cref="IJobScheduler"/> that take one id find them, at the cost of further reads.</summary>
    /// <exception cref="ArgumentException">The collection is already registered.</exception>
    /// <exception cref="InvalidOperationException">The type is not registered yet.</exception>
    public TimeMachineBuilder AddFormerCollection<T>(string collection)
    {
        ArgumentException.ThrowIfNullOrEmpty(collection);
        var type = TypeOf<T>();
        RequireFree(collection, dataType: null);
        type.FormerCollections = [.. type.FormerCollections, collection];
        return this;
    }

    /// <summary>Gives each job of a type its lane, however it is scheduled. <see cref="NewJobOptions.Lane"/> takes
    /// precedence. A schedule of this type must have the lane's key as its id.</summary>
    /// <param name="lane">Returns the lane of a job, such as <c>job => job.Customer</c>; null for none. The key becomes
    /// a part of the id, so pass it to the methods of <see cref="JobSchedulerLanes"/> too.</param>
    /// <exception cref="ArgumentException">The type already has a lane.</exception>
    /// <exception cref="InvalidOperationException">The type is not registered yet.</exception>
    public TimeMachineBuilder AddLane<T>(Func<T, JobLane?> lane)
    {
        ArgumentNullException.ThrowIfNull(lane);
        var type = TypeOf<T>();
        if (type.LaneOf is not null)
        {
            throw new ArgumentException($"{typeof(T).Name} already has a lane.");
        }

        type.LaneOf = lane;
        return this;
    }

    /// <summary>Lets a job type share its lanes with other types: jobs with the same key then wait for each other.
    /// Only its jobs with a lane are stored in the shared collection. They get the tag <c>job-type</c>, and ids like
    /// <c>{customer-7}invoices:3</c>, where <c>invoices</c> is the type's own collection.</summary>
    /// <param name="collection">The same name for all these types. It must not be the collection of a type.</param>
    /// <exception cref="ArgumentException">A type has that collection, this type already shares its lanes, or its own
    /// collection has a colon.</exception>
    /// <exception cref="InvalidOperationException">The type is not registered yet.</exception>
    public TimeMachineBuilder ShareLanes<T>(string collection)
    {
        ArgumentException.ThrowIfNullOrEmpty(collection);
        var type = TypeOf<T>();
        var name = type.Collection;
        if (name.Contains(SharedLanes.Separator, StringComparison.Ordinal))
        {
            throw new ArgumentException($"The collection '{name}' has a colon, so its type cannot share lanes.");
        }

        if (type.Shared is not null)
        {
            throw new ArgumentException($"{typeof(T).Name} already shares its lanes.");
        }

        RequireNoOwner(collection, dataType: null);
        type.Shared = new(typeof(T), name, collection);
        return this;
    }

    /// <summary>Refuses jobs that would lose data, as an application does without this call.</summary>
    public TimeMachineBuilder RefuseLossyJobs() => RefuseLossyJobs(refuse: true);

    /// <summary>Decides about all jobs that would lose or change data, whether their types are registered before or
    /// after this call. By default, such a type fails the start, and such a job is not scheduled.</summary>
    /// <param name="refuse">False accepts the risk: the jobs are scheduled, and each cause is logged once.</param>
    public TimeMachineBuilder RefuseLossyJobs(bool refuse)
    {
        Services.AddSingleton(new LossyJobs(refuse));
        return this;
    }

    internal TimeMachineBuilder Add(JobType type)
    {
        ArgumentException.ThrowIfNullOrEmpty(type.Collection, "collection");
        ArgumentException.ThrowIfNullOrEmpty(type.Route, "route");
        RequireFree(type.Collection, type.DataType);
        Services.AddSingleton(type).AddHostedService<HandlerStartup>();
        return this;
    }

    private JobType<T> TypeOf<T>() =>
        (JobType<T>?)Registered<JobType>().LastOrDefault(static type => type is JobType<T>)
        ?? throw JobTypes.NotRegistered(typeof(T));

    private void RequireFree(string collection, Type? dataType)
    {
        if (Registered<JobType>().Any(type => type.Shared?.Collection == collection))
        {
            throw new ArgumentException($"The collection '{collection}' is already registered for shared lanes.");
        }

        RequireNoOwner(collection, dataType);
    }

    private void RequireNoOwner(string collection, Type? dataType)
    {
        var taken = Registered<JobType>().FirstOrDefault(type =>
            type.DataType == dataType || type.Collection == collection || type.FormerCollections.Contains(collection));
        if (taken is not null)
        {
            var name = taken.DataType == dataType ? taken.Collection : collection;
            throw new ArgumentException(
                $"{taken.DataType.Name} is already registered with the collection '{name}'. "
                + "Each job type needs exactly one collection, which it does not share.");
        }
    }
}
