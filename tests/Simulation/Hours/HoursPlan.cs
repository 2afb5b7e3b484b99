using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Checkers.Search;

namespace TimeMachine.Simulation.Hours;

/// <summary>The routes with opening hours. They have a database of their own, which only the
/// <see cref="HoursChecker"/> follows.</summary>
internal static class HoursPlan
{
    public const string Database = "hours";

    /// <summary>It is shorter than most closed periods, and is the only limit of a job's retries.</summary>
    public const int RetryForMs = 15_000;

    /// <summary>Each edit adds its number to this timeout. So a claim shows by which edit it was made.</summary>
    public const int FirstTimeoutMs = 3_000;

    public static Route Hooks { get; } = new()
    {
        Key = RouteKey.Of(Database, "hooks"),
        WebhookUrl = "http://recipient.test/hook",
        RetryForMs = RetryForMs,
        BackoffInitialMs = 3_000,
        BackoffMaxMs = 4_000,
    };

    public static Route Pull { get; } =
        Hooks with { Key = RouteKey.Of(Database, "pull"), WebhookUrl = "", LeaseMs = 2_000 };

    public static bool Has(JobKey key) => JobOracle.IsOf(key, Database);
}
