namespace TimeMachine.Client;

/// <summary>Turns an object into a job, and runs the <see cref="ISchedulingMiddleware"/>. Each job of
/// <see cref="IJobScheduler"/> and of an outbox is built here. It is a transient service.</summary>
public sealed class JobSpecFactory(JobTypes types, IEnumerable<ISchedulingMiddleware> middleware)
{
    /// <summary>Returns the job for an object, without storing it. It belongs into the collection that
    /// <see cref="JobType.CollectionOf"/> returns for its id.</summary>
    /// <exception cref="ArgumentException">The options have both a delay and a time, or the id does not fit the lane.
    /// </exception>
    /// <exception cref="InvalidOperationException">The type is not registered.</exception>
    public JobSpec Create<T>(T job, NewJobOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options is { After: not null, At: not null })
        {
            throw new ArgumentException("Set either After or At, but not both.", nameof(options));
        }

        var type = types.Of<T>();
        var spec = type.SpecOf(job).WithTags(options.Tags) with
        {
            Id = options.Id,
            TriggerTime = options.At,
            Delay = options.At is null ? NotNegative(options.After ?? TimeSpan.Zero) : null,
            Mode = options.Mode,
            ExpireAfter = options.ExpireAfter,
            Lane = options.Lane,
        };
        var prepared = Prepare(spec, job!);
        return type.Shared?.Place(prepared) ?? prepared with { Id = prepared.FullId };
    }

    /// <summary>Returns a schedule that sends the object. It does not get the tags of the type.</summary>
    internal ScheduleSpec CreateSchedule<T>(T job, Recurrence recurrence, string id)
    {
        ArgumentNullException.ThrowIfNull(recurrence);
        var first = types.Of<T>().SpecOf(job) with
        {
            Id = id,
            Tags = recurrence.Tags,
            ExpireAfter = recurrence.ExpireAfter,
        };
        var spec = Prepare(first, job!);
        if (spec.Lane is not null)
        {
            throw new InvalidOperationException("A middleware has set Lane for a schedule. Use Recurrence.Overlap.");
        }

        return new ScheduleSpec(recurrence)
        {
            Id = spec.Id!,
            Route = spec.Route,
            Meta = spec.Meta,
            Mode = spec.Mode,
            Tags = spec.Tags,
            ExpireAfter = spec.ExpireAfter,
        };
    }

    internal static TimeSpan NotNegative(TimeSpan delay) => delay > TimeSpan.Zero ? delay : TimeSpan.Zero;

    private JobSpec Prepare(JobSpec spec, object data)
    {
        foreach (var step in middleware)
        {
            spec = step.Prepare(spec, data)
                ?? throw new InvalidOperationException($"{step.GetType().Name}.Prepare returned null.");
        }

        return spec;
    }
}
