using System.Globalization;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>The few fields of routes and schedules that are not like the others. Any other field has an empty default,
/// and does not depend on another one.</summary>
internal static class FieldRules
{
    public const string Cron = "cron";
    public const string Dialect = "dialect";
    public const string BackoffInitial = "backoff_initial_ms";
    public const string BackoffMax = "backoff_max_ms";
    public const string OnDead = "on_dead";

    /// <summary>The times from which an interval is counted.</summary>
    public static readonly string[] Beginnings = ["start_at", "anchor_at", "anchor_local"];

    private static readonly JsonFields OfSchedules = StoredState.Of(
        new Schedule { Spec = new() { Id = "", Route = "", Timing = new(), Meta = "null"u8.ToArray() } }).Fields;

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

    public static IEnumerable<string> SettableOf(DeclaredKey key) =>
        (key.IsRoute ? PutBody.Route : PutBody.Schedule).Fields.Keys;

    /// <summary>Returns the fields of a response that a request can set, and that differ from their defaults.</summary>
    public static IEnumerable<string> FindChanged(DeclaredKey key, JsonFields stored)
    {
        var defaults = key.IsRoute ? DefaultsOfRoute(stored) : OfSchedules;
        return SettableOf(key)
            .Where(name => stored.ContainsKey(name) && !IsNeverReset(name))
            .Where(name => stored.HashOfField(name) != defaults.HashOfField(name));
    }

    private static JsonFields DefaultsOfRoute(JsonFields stored)
    {
        var type = stored.TextOf("type") == "pull" ? RouteType.Pull : RouteType.Webhook;
        var defaults = RouteDefaults.Apply("", new RouteSpec { Id = "", WebhookUrl = "", Type = type });
        var maxMs = int.Parse(stored[BackoffMax], CultureInfo.InvariantCulture);
        return StoredState.Of(defaults with { BackoffInitialMs = Math.Min(defaults.BackoffInitialMs, maxMs) }).Fields;
    }
}
