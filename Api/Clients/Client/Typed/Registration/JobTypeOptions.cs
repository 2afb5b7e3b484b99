namespace TimeMachine.Client;

/// <summary>The options of <c>AddJobType</c>. Each start sets the route's fields that they name. A field that they no
/// longer name returns to its default, unless an operator has changed it.</summary>
public sealed record JobTypeOptions<T>
{
    /// <summary>The id of the route, the collection and the schedule. Default: the name of the type, such as
    /// <c>payment-timeout</c> for <c>PaymentTimeout</c>. Waiting jobs keep it, so set it before you rename the type.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>How often, and for how long, a failing job is tried again. Default: for three days.</summary>
    public RetryPlan? Retries { get; init; }

    /// <summary>How long an attempt may take: up to a day. Default: an hour. With
    /// <see cref="System.Threading.Timeout.InfiniteTimeSpan"/>, it runs for as long as its worker is alive.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The name of a group whose jobs never run at the same time, on any instance, and however they were
    /// started. Types of one database that have the same name here form one group. A job that waits for its time or
    /// for a retry blocks no other, and jobs begin in no fixed order.</summary>
    /// <remarks>The type's worker has one slot. Its key needs the scopes <c>read</c> and <c>write</c> too. A type with
    /// a webhook cannot be exclusive.</remarks>
    public string? Exclusive { get; init; }

    /// <summary>Returns the lane of a job. See <see cref="TimeMachineBuilder.AddLane"/>.</summary>
    public Func<T, JobLane?>? Lane { get; init; }

    /// <summary>Returns the tags of a job, by which searches and bulk operations find it.</summary>
    public Func<T, Dictionary<string, string>>? Tags { get; init; }

    /// <summary>A job that recurs. If you remove it later, the schedule is deleted. If the job has a lane, the
    /// schedule's id is that lane's key.</summary>
    public JobSchedule<T>? Schedule { get; init; }

    /// <summary>Further fields of the route, such as <c>RouteSpec.ForWorkers with { OnDead = "alerts" }</c>. A route
    /// with a <see cref="RouteSpec.WebhookUrl"/> gets no worker.</summary>
    public RouteSpec? Route { get; init; }

    /// <summary>The settings of the type's worker.</summary>
    public WorkerOptions? Worker { get; init; }

    /// <exception cref="ArgumentException">Two options name the same field.</exception>
    internal RouteSpec ToRoute()
    {
        var route = Route ?? RouteSpec.ForWorkers;
        if (Timeout is not null && route.Timeout is not null)
        {
            throw new ArgumentException("Set either Timeout or Route.Timeout, but not both.");
        }

        if (Retries is not null && route is not { AttemptsMax: null, BackoffInitial: null, BackoffMax: null })
        {
            throw new ArgumentException("Set either Retries or the attempts and the backoff of Route, but not both.");
        }

        var planned = Retries is null ? route : route.WithRetries(Retries);
        return planned with
        {
            Type = route.WebhookUrl is "" ? "pull" : route.Type,
            Timeout = Timeout ?? route.Timeout,
            RetryFor = route.RetryFor ?? planned.RetryFor,
        };
    }
}

/// <summary>A schedule that sends one object at each of its times.</summary>
/// <param name="Job">The object that the handler gets.</param>
/// <param name="Recurrence">The times, and the schedule's policies.</param>
public sealed record JobSchedule<T>(T Job, Recurrence Recurrence)
{
    /// <summary>Creates a schedule with a cron expression in UTC.</summary>
    public JobSchedule(T job, string cron)
        : this(job, new Recurrence { Cron = cron, TimeZone = "UTC" })
    {
    }
}
