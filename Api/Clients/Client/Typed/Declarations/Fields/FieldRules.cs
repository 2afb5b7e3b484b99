using System.Globalization;

namespace TimeMachine.Client;

/// <summary>The few fields of routes and schedules that are not like the others. Any other field has an empty default,
/// and does not depend on another one.</summary>
internal static class FieldRules
{
    public const string Cron = "cron";
    public const string Dialect = "dialect";
    public const string BackoffInitial = "backoff_initial_ms";
    public const string BackoffMax = "backoff_max_ms";

    private const int BackoffInitialMsDefault = 1_000;

    private static readonly JsonFields OfSchedules = JsonFields.Parse(
        """
        {"time_zone":"UTC","missed":"latest","missed_window_ms":86400000,"overlap":"allow","jitter_ms":0,"keep_last":10}
        """);

    private static readonly JsonFields OfWebhooks = JsonFields.Parse(
        """
        {"mode":"at_least_once","timeout_ms":10000,"attempts_max":1000,"retry_for_ms":259200000,
         "backoff_max_ms":600000,"method":"POST"}
        """);

    private static readonly JsonFields OfPulls =
        OfWebhooks.With(JsonFields.Parse("""{"timeout_ms":3600000,"lease_ms":5000}"""));

    /// <summary>A pause belongs to the operator. Without its secrets, a route would send unsigned webhooks.</summary>
    public static bool IsNeverReset(string field) => field is "id" or "type" or "paused" or "secrets";

    /// <summary>A response shows only a summary of such a field. The record has no hash of its value either.</summary>
    public static bool IsCredential(string field) =>
        field is "secrets" or "headers" or "authorities" or "client_certificate";

    /// <summary>Whether a field can be combined with the timing of a schedule.</summary>
    public static bool FitsTiming(string field, JsonFields schedule) => field switch
    {
        Cron or Dialect or "every_ms" or "interval" or "unit" or "anchor_local" or "dates" => false,
        "anchor_at" => schedule.ContainsKey("every_ms"),
        _ => true,
    };

    /// <summary>Returns the fields of a response that a request can set, and that differ from their defaults.</summary>
    public static IEnumerable<string> FindChanged(DeclaredKey key, JsonFields stored)
    {
        var settable = key.IsRoute
            ? ClientJson.Default.RouteSpec.Properties
            : ClientJson.Default.ScheduleSpec.Properties;
        var defaults = key.IsRoute ? DefaultsOfRoute(stored) : OfSchedules;
        return settable.Select(static property => property.Name)
            .Where(name => stored.ContainsKey(name) && !IsNeverReset(name))
            .Where(name => stored.HashOfField(name) != defaults.HashOfField(name));
    }

    private static JsonFields DefaultsOfRoute(JsonFields stored)
    {
        var maxMs = long.Parse(stored[BackoffMax], CultureInfo.InvariantCulture);
        return new(stored.TextOf("type") == "pull" ? OfPulls : OfWebhooks)
        {
            [BackoffInitial] = Math.Min(BackoffInitialMsDefault, maxMs).ToString(CultureInfo.InvariantCulture),
        };
    }
}
