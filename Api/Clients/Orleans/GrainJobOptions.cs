namespace TimeMachine.Orleans;

/// <summary>The settings of one type of grain job.</summary>
/// <typeparam name="T">What the grain receives.</typeparam>
public sealed record GrainJobOptions<T>
{
    /// <summary>The id of a pull route, which sets the retries, the timeout and the limits of these jobs. A silo runs
    /// one worker for each route. Default: <see cref="GrainJobs.Route"/>.</summary>
    public string Route { get; init; } = GrainJobs.Route;

    /// <summary>Returns the tags of a job, by which searches and bulk operations find it.</summary>
    public Func<GrainJob<T>, Dictionary<string, string>>? Tags { get; init; }

    /// <summary>The service whose silos run these jobs. In a silo, the default is its own <c>ServiceId</c>. In any
    /// other process, the default is none: every silo that knows the collection may then run the jobs.</summary>
    public string? ServiceId { get; init; }
}
