namespace TimeMachine.Client;

/// <summary>The job types that an application has registered. It is a singleton service.</summary>
public sealed class JobTypes
{
    private readonly Dictionary<Type, JobType> _byType;
    private readonly Dictionary<string, JobType> _byCollection;
    private readonly ILookup<string, JobType> _bySharedCollection;

    internal JobTypes(IEnumerable<JobType> types)
    {
        All = [.. types];
        _byType = All.ToDictionary(static type => type.DataType);
        _byCollection = All
            .SelectMany(static type => type.FormerCollections.Prepend(type.Collection).Select(name => (name, type)))
            .ToDictionary(StringComparer.Ordinal);
        _bySharedCollection = All.Where(static type => type.Shared is not null)
            .ToLookup(static type => type.Shared!.Collection, StringComparer.Ordinal);
    }

    /// <summary>All types, in the order of their registration.</summary>
    public IReadOnlyList<JobType> All { get; }

    /// <summary>Whether the application has called <c>MapTimeMachineWebhooks</c>.</summary>
    internal bool HasWebhookEndpoint { get; set; }

    /// <summary>Returns the registration of a type.</summary>
    /// <exception cref="InvalidOperationException">The type is not registered.</exception>
    public JobType<T> Of<T>() => Find<T>() ?? throw NotRegistered(typeof(T));

    internal static InvalidOperationException NotRegistered(Type job) => new(
        $"{job.Name} is not a job type. After AddTimeMachine(...), call AddJobType with its handler, or "
        + $"AddJob<{job.Name}>(...).");

    /// <summary>Returns the registration of a type; null if there is none.</summary>
    internal JobType<T>? Find<T>() => (JobType<T>?)_byType.GetValueOrDefault(typeof(T));

    /// <summary>Returns the type of a current or former collection; null if there is none.</summary>
    internal JobType? Find(string collection) => _byCollection.GetValueOrDefault(collection);

    /// <summary>Returns the type of a job, even in a collection of shared lanes; null if there is none, and for
    /// a <see cref="JobNotification"/>.</summary>
    internal JobType? Find(string collection, string jobId) => JobNotification.IsId(jobId)
        ? null
        : Find(collection) ?? _bySharedCollection[collection].FirstOrDefault(type => type.Shared!.Has(jobId));

    /// <summary>Explains why <see cref="Find(string, string)"/> has returned null.</summary>
    internal string WhyUnknown(string collection) => _bySharedCollection.Contains(collection)
        ? $"The id names no job type that shares the lanes of the collection '{collection}'."
        : $"No job type has the collection '{collection}'.";
}
