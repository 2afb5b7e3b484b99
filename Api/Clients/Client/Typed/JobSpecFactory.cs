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
        var ofType = type.SpecOf(job);
        var spec = ofType.WithTags(options.Tags) with
        {
            Id = options.Id,
            TriggerTime = options.At,
            Delay = options.At is null ? NotNegative(options.After ?? TimeSpan.Zero) : null,
            Mode = options.Mode,
            ExpireAfter = options.ExpireAfter,
            Lane = options.Lane ?? ofType.Lane,
        };
        var prepared = Prepare(spec, job!);
        return type.Shared?.Place(prepared) ?? prepared with { Id = prepared.FullId };
    }

    /// <summary>Returns a schedule that sends the object, and warns of each setting that it cannot have.</summary>
    internal ScheduleSpec CreateSchedule<T>(T job, Recurrence recurrence, string id, WarningLog warnings)
    {
        ArgumentNullException.ThrowIfNull(recurrence);
        var ofType = types.Of<T>().SpecOf(job);
        var first = ofType.WithTags(recurrence.Tags) with
        {
            Id = id,
            ExpireAfter = recurrence.ExpireAfter,
            Lane = null,
        };
        var spec = Prepare(first, job!);
        if (spec.Lane is not null)
        {
            throw new InvalidOperationException("A middleware has set Lane for a schedule. Use Recurrence.Overlap.");
        }

        if (ofType.Lane is not null)
        {
            warnings.Note(id, ScheduleWarnings.NoLane(typeof(T)));
        }

        if (spec is not { TriggerTime: null, Delay: null })
        {
            warnings.Note(id, ScheduleWarnings.NoTime(typeof(T)));
        }

        // Earlier releases left the type's tags out, and a schedule that they stored must not be refused now.
        if (ofType.Tags is { Count: > 0 } && !JobSpecTags.AreValid(spec.Tags))
        {
            warnings.Note(id, ScheduleWarnings.NoTags(typeof(T)));
            var onlyOfType = ofType.Tags.Where(tag => recurrence.Tags?.ContainsKey(tag.Key) != true);
            spec = spec with { Tags = spec.Tags!.Except(onlyOfType).ToDictionary() };
        }

        return new ScheduleSpec(recurrence)
        {
            Id = spec.Id!,
            Route = spec.Route,
            Meta = spec.Meta,
            Mode = spec.Mode,
            Tags = spec.Tags is { Count: 0 } ? null : spec.Tags,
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
