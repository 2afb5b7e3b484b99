using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Checkers.Search;

namespace TimeMachine.Simulation.Workers;

/// <summary>How a simulated worker treats a job. It is the job's meta.</summary>
public enum Work : byte
{
    /// <summary>It ends at once, and sometimes fails.</summary>
    Quick,

    /// <summary>It takes several leases.</summary>
    Lasting,

    /// <summary>Each worker that gets it loses it.</summary>
    Deadly,

    /// <summary>It takes longer than the route's timeout.</summary>
    Endless,

    /// <summary>A quick job that is due long after the faults, when the workers are idle.</summary>
    Punctual,
}

/// <summary>The pull routes of a run. They have a database of their own, which only the <see cref="LeaseChecker"/>
/// follows.</summary>
public static class WorkPlan
{
    /// <summary>The name of the database.</summary>
    public const string Database = "work";

    /// <summary>The routes' limit of attempts.</summary>
    public const int AttemptsMax = 4;

    /// <summary>The routes' timeout.</summary>
    public const int TimeoutMs = 25_000;

    /// <summary>A route for each delivery mode.</summary>
    public static IReadOnlyList<Route> Routes { get; } =
        [RouteOf("again", DeliveryMode.AtLeastOnce), RouteOf("once", DeliveryMode.AtMostOnce)];

    /// <summary>Returns whether a job belongs to a pull route.</summary>
    public static bool Has(JobKey key) => JobOracle.IsOf(key, Database);

    private static Route RouteOf(string id, DeliveryMode mode) => new()
    {
        Key = RouteKey.Of(Database, id),
        WebhookUrl = "",
        LeaseMs = 2_000,
        Mode = mode,
        TimeoutMs = TimeoutMs,
        AttemptsMax = AttemptsMax,
        BackoffInitialMs = 200,
        BackoffMaxMs = 2_000,
    };
}
