namespace TimeMachine.Client;

/// <summary>The options of all job types, for <see cref="TimeMachineBuilder.UseDefaults"/>. An option that a type sets
/// itself takes precedence.</summary>
public sealed record JobDefaults
{
    /// <inheritdoc cref="JobTypeOptions{T}.Retries"/>
    public RetryPlan? Retries { get; init; }

    /// <summary>How long an attempt may take, as in <see cref="JobTypeOptions{T}.Timeout"/>. It does not apply to
    /// webhooks.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Further fields of each type's route, such as <c>RouteSpec.ForWorkers with { OnDead = "alerts" }</c>.
    /// A limit applies to each route by itself.</summary>
    public RouteSpec? Route { get; init; }

    /// <summary>The settings of all workers of the application.</summary>
    public WorkerOptions? Worker { get; init; }

    /// <summary>The most handlers that all workers of an instance run at once: 1 to 10,000. The setting
    /// <see cref="TimeMachineOptions.HandlersMax"/> takes precedence.</summary>
    public int? HandlersMax { get; init; }

    /// <exception cref="ArgumentException">An option is invalid, or two name the same field.</exception>
    internal void Check()
    {
        Worker?.Check();
        if (ToRoute().Type != "pull")
        {
            throw new ArgumentException("The default Route must have no address. Begin it with RouteSpec.ForWorkers.");
        }
    }

    /// <summary>Returns a type's route, with these defaults in the fields that it leaves open.</summary>
    internal RouteSpec ApplyTo(string id, RouteSpec own)
    {
        var merged = FitTo(id, own).ToJson();
        foreach (var (name, value) in own.ToJson())
        {
            merged[name] = value?.DeepClone();
        }

        // The JSON of a header is read without its value.
        return merged.Deserialize(ClientJson.Default.RouteSpec)! with { Headers = own.Headers };
    }

    private RouteSpec ToRoute() =>
        new JobTypeOptions<object> { Retries = Retries, Timeout = Timeout, Route = Route }.ToRoute();

    /// <summary>Returns the default route without the fields that would contradict a type's own.</summary>
    private RouteSpec FitTo(string id, RouteSpec own)
    {
        var route = ToRoute();
        if (own is not { AttemptsMax: null, BackoffInitial: null, BackoffMax: null })
        {
            route = route with { AttemptsMax = null, BackoffInitial = null, BackoffMax = null, RetryFor = null };
        }

        if (own.Type != "pull")
        {
            route = route with { Type = null, Timeout = null, Lease = null };
        }

        return route.OnDead == id ? route with { OnDead = null } : route;
    }
}
