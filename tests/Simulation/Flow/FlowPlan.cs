using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Simulation.Checkers.Search;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Flow;

/// <summary>The routes and lanes of a run. They have a database of their own, which only the
/// <see cref="FlowChecker"/> follows.</summary>
internal static class FlowPlan
{
    public const string Database = "flow";
    public const string Collection = "tasks";

    /// <summary>Its jobs are created long after the faults, and must follow each other at once.</summary>
    public const string CalmLane = "calm";

    /// <summary>Each of its jobs sets another limit.</summary>
    public const string ChangingLane = "changing";

    public static Route Hooks { get; } = RouteOf("hooks");

    /// <summary>The calm lane's route. Another could still keep the pace that its recipient has requested.</summary>
    public static Route Calm { get; } = RouteOf("calm");

    /// <summary>It has one slot and a slow recipient, so a pinned version may wait long for its claim.</summary>
    public static Route Narrow { get; } = RouteOf("narrow") with { Concurrency = 1 };

    public static Route Once { get; } = RouteOf("once") with { Mode = DeliveryMode.AtMostOnce };

    public static Route Pull { get; } =
        RouteOf("pull") with { WebhookUrl = "", LeaseMs = 2_000, TimeoutMs = WorkPlan.TimeoutMs };

    /// <summary>The lanes that get jobs during the faults. Only the first two also get debounced jobs.</summary>
    public static IReadOnlyList<(string Name, LaneTerms Terms)> Lanes { get; } =
    [
        ("shared", new(1)),
        ("wide", new(3)),
        ("first", new(1)),
        ("second", new(1)),
        ("paced", new(1, GapMs: 300)),
        (ChangingLane, new(4)),
    ];

    public static bool Has(JobKey key) => JobOracle.IsOf(key, Database);

    public static JobKey KeyOf(string id) => JobKey.Of(Database, Collection, id);

    /// <summary>Returns the text between the braces of an id; null if it has none.</summary>
    public static string? LaneOf(string id) => id.StartsWith('{') ? id[1..id.IndexOf('}')] : null;

    /// <summary>Such an id gets only debounced requests, cancels and requests to give up.</summary>
    public static bool IsDebounced(string id) => id.Contains("debounced", StringComparison.Ordinal);

    private static Route RouteOf(string id) => new()
    {
        Key = RouteKey.Of(Database, id),
        WebhookUrl = "http://recipient.test/hook",
        Mode = DeliveryMode.AtLeastOnce,
        TimeoutMs = 2_000,
        AttemptsMax = 3,
        BackoffInitialMs = 400,
        BackoffMaxMs = 2_000,
    };
}
