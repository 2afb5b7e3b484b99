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

    /// <summary>Calls generic code with the type as its argument, without reflection.</summary>
    public abstract TResult Accept<TResult>(IJobTypeVisitor<TResult> visitor);
}

/// <summary>Generic code for <see cref="JobType.Accept"/>.</summary>
public interface IJobTypeVisitor<out TResult>
{
    /// <summary>Called once, with the job type.</summary>
    public TResult Visit<T>(JobType<T> type);
}
