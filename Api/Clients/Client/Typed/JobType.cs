namespace TimeMachine.Client;

/// <summary>A .NET type whose objects are scheduled as jobs.</summary>
public abstract class JobType
{
    private protected JobType(string collection, string route) => (Collection, Route) = (collection, route);

    /// <summary>The collection of its jobs. A recipient recognizes the type by it.</summary>
    public string Collection { get; }

    /// <summary>The id of the route of its jobs.</summary>
    public string Route { get; }

    /// <summary>The type of the objects.</summary>
    public abstract Type DataType { get; }

    /// <summary>One sentence for each member that would not arrive as it was scheduled. Such a type fails the
    /// application's start: see <see cref="TimeMachineBuilder.RefuseLossyJobs(bool)"/>.</summary>
    public IReadOnlyList<string> Losses { get => field ??= FindLosses(); internal init; }

    /// <summary>The services of the application; null during the registration.</summary>
    internal IServiceProvider? Services { get; private protected init; }

    /// <summary>A tag that each job gets, but that those of earlier releases lack; null for none.</summary>
    internal string? NewerTag { get; init; }

    /// <summary>The collections that may still have waiting jobs of this type.</summary>
    internal IReadOnlyList<string> FormerCollections { get; set; } = [];

    /// <summary>Where its jobs with lanes are stored; null if they are in its own collection.</summary>
    internal SharedLanes? Shared { get; set; }

    /// <summary>Returns the collection for the job with this full id. It differs from <see cref="Collection"/> only
    /// for a job in a shared lane: see <see cref="TimeMachineBuilder.ShareLanes"/>.</summary>
    internal string CollectionOf(string? id) =>
        id is not null && Shared is { } shared && shared.Has(id) ? shared.Collection : Collection;

    /// <inheritdoc cref="IJobScheduler.IdOf"/>
    internal string IdOf(JobLane lane, string id)
    {
        ArgumentNullException.ThrowIfNull(lane);
        return Shared?.IdOf(lane, id) ?? lane.IdOf(id);
    }

    /// <summary>Calls generic code with the type as its argument, without reflection.</summary>
    internal abstract TResult Accept<TResult>(IJobTypeVisitor<TResult> visitor);

    /// <summary>Returns the other metas with which the same job may be stored. They are computed on demand.</summary>
    internal abstract IEnumerable<string> OtherFormsOf(string meta);

    /// <summary>Returns a copy of this registration that uses an application's services.</summary>
    /// <exception cref="InvalidOperationException">The type has <see cref="Losses"/>, which are not accepted.
    /// </exception>
    internal abstract JobType BindTo(IServiceProvider services);

    private protected abstract IReadOnlyList<string> FindLosses();
}

/// <summary>Generic code for <see cref="JobType.Accept"/>.</summary>
internal interface IJobTypeVisitor<out TResult>
{
    /// <summary>Called once, with the job type.</summary>
    public TResult Visit<T>(JobType<T> type);
}

/// <summary>Registered by <see cref="TimeMachineBuilder.RefuseLossyJobs(bool)"/>.</summary>
internal sealed record LossyJobs(bool AreRefused);
