namespace TimeMachine.Client;

/// <summary>Turns an object into a job, and runs the <see cref="ISchedulingMiddleware"/>. Each job of
/// <see cref="IJobScheduler"/> and of an outbox is built here. It is a transient service.</summary>
internal sealed class JobSpecFactory(JobTypes types, IEnumerable<ISchedulingMiddleware> middleware)
{
    /// <summary>Returns the type by which an object is scheduled: <typeparamref name="T"/> if that is registered, and
    /// otherwise the type that the object has at run time.</summary>
    /// <exception cref="InvalidOperationException">Neither type is registered.</exception>
    public JobType TypeOf<T>(T job)
    {
        ArgumentNullException.ThrowIfNull(job);
        var actual = job.GetType();
        return Find(typeof(T)) ?? Find(actual) ?? throw new InvalidOperationException(
            $"{actual.Name} is not a job type. After AddTimeMachine(...), call AddJobType with its handler, or "
            + $"AddJob<{actual.Name}>(...).");
    }

    /// <summary>Returns the job for an object, without storing it. It belongs into the collection that
    /// <see cref="JobType.CollectionOf"/> of <see cref="TypeOf"/> returns for its id.</summary>
    /// <exception cref="ArgumentException">The options have both a delay and a time, the delay is infinite, or the id
    /// does not fit the lane.</exception>
    /// <exception cref="InvalidOperationException">The type is not registered.</exception>
    public JobSpec Create<T>(T job, NewJobOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options is { After: not null, At: not null })
        {
            throw new ArgumentException("Set either After or At, but not both.", nameof(options));
        }

        var type = TypeOf(job);
        var ofType = type.Accept(new SpecOfObject(job!));
        var spec = ofType.WithTags(options.Tags) with
        {
            Id = options.Id,
            TriggerTime = options.At,
            Delay = options.At is null ? Delays.NotNegative(options.After ?? TimeSpan.Zero) : null,
            Mode = options.Mode,
            ExpireAfter = options.ExpireAfter,
            Lane = options.Lane ?? ofType.Lane,
        };
        var prepared = Prepare(spec, job!);
        return type.Shared?.Place(prepared) ?? prepared with { Id = prepared.FullId };
    }

    /// <summary>Returns a schedule that sends the object.</summary>
    public ScheduleSpec CreateSchedule<T>(T job, Recurrence recurrence, string id, WarningLog warnings)
    {
        ArgumentNullException.ThrowIfNull(recurrence);
        var type = TypeOf(job);
        var ofType = type.Accept(new SpecOfObject(job!));
        var first = ofType.WithTags(recurrence.Tags) with { Id = id, ExpireAfter = recurrence.ExpireAfter };
        var spec = Prepare(first, job!);
        if (spec is not { TriggerTime: null, Delay: null })
        {
            warnings.Note(id, ScheduleWarnings.NoTime(type.DataType));
        }

        return new ScheduleSpec(recurrence)
        {
            Id = spec.Id!,
            Route = spec.Route,
            Meta = spec.Meta,
            Mode = spec.Mode,
            Lane = ScheduleLane.Checked(spec.Lane, type, spec.Id!),
            Tags = spec.Tags is { Count: 0 } ? null : spec.Tags,
            ExpireAfter = spec.ExpireAfter,
        };
    }

    /// <summary>Returns the lane that an object gets from its type; null for none.</summary>
    public JobLane? LaneOf<T>(T job) => TypeOf(job).Accept(new SpecOfObject(job!)).Lane;

    private JobType? Find(Type dataType) => types.All.FirstOrDefault(type => type.DataType == dataType);

    private JobSpec Prepare(JobSpec spec, object data)
    {
        foreach (var step in middleware)
        {
            spec = step.Prepare(spec, data)
                ?? throw new InvalidOperationException($"{step.GetType().Name}.Prepare returned null.");
        }

        return spec;
    }

    private sealed class SpecOfObject(object job) : IJobTypeVisitor<JobSpec>
    {
        JobSpec IJobTypeVisitor<JobSpec>.Visit<T>(JobType<T> type) => type.SpecOf((T)job);
    }
}
