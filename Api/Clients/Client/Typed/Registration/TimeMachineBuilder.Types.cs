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
        _ = new JobTypes(Registered<JobType>()).Of<T>();
        RequireFree(collection, dataType: null);
        Services.AddSingleton(new FormerCollection(typeof(T), collection));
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
        _ = new JobTypes(Registered<JobType>()).Of<T>();
        if (Registered<DeclaredLane<T>>().Any())
        {
            throw new ArgumentException($"{typeof(T).Name} already has a lane.");
        }

        Services.AddSingleton(new DeclaredLane<T>(lane));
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
        var name = new JobTypes(Registered<JobType>()).Of<T>().Collection;
        if (name.Contains(SharedLanes.Separator, StringComparison.Ordinal))
        {
            throw new ArgumentException($"The collection '{name}' has a colon, so its type cannot share lanes.");
        }

        if (Registered<SharedLanes>().Any(static lanes => lanes.DataType == typeof(T)))
        {
            throw new ArgumentException($"{typeof(T).Name} already shares its lanes.");
        }

        RequireNoOwner(collection, dataType: null);
        Services.AddSingleton(new SharedLanes(typeof(T), name, collection));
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
        Services.AddSingleton(Admit(type));
        return this;
    }

    /// <summary>Has the losses of a type judged at the start, when all registrations are known.</summary>
    private JobType Admit(JobType type)
    {
        if (type.Losses.Count > 0)
        {
            Services.AddHostedService<JobTypeStartup>();
        }

        return type;
    }

    private void RequireFree(string collection, Type? dataType)
    {
        if (Registered<SharedLanes>().Any(lanes => lanes.Collection == collection))
        {
            throw new ArgumentException($"The collection '{collection}' is already registered for shared lanes.");
        }

        RequireNoOwner(collection, dataType);
    }

    private void RequireNoOwner(string collection, Type? dataType)
    {
        var taken = Registered<JobType>().Select(static type => (type.DataType, Name: type.Collection))
            .Concat(Registered<FormerCollection>().Select(static former => (former.DataType, former.Name)))
            .FirstOrDefault(other => other.Name == collection || other.DataType == dataType);
        if (taken.DataType is not null)
        {
            throw new ArgumentException(
                $"{taken.DataType.Name} is already registered with the collection '{taken.Name}'. "
                + "Each job type needs exactly one collection, which it does not share.");
        }
    }
}
