using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The defaults of a route. The nodes write them, and <c>tm apply</c> predicts them.</summary>
public static class RouteDefaults
{
    internal const string Method = "POST";

    /// <summary>Returns the settings of a new route, with a default for each field that is null. The result has no
    /// credentials and no version.</summary>
    /// <param name="database">The route's database.</param>
    /// <param name="spec">The fields to write. They are not checked.</param>
    public static Route Apply(string database, RouteSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        var isPull = spec.Type == RouteType.Pull;
        var backoffMaxMs = spec.BackoffMaxMs ?? Limits.BackoffMaxMsDefault;
        return new Route
        {
            Database = database,
            Id = spec.Id,
            Type = spec.Type ?? RouteType.Webhook,
            WebhookUrl = spec.WebhookUrl ?? "",
            Method = spec.Method ?? Method,
            Mode = spec.Mode ?? Delivery.AtLeastOnce,
            TimeoutMs = spec.TimeoutMs ?? (isPull ? Limits.PullTimeoutMsDefault : Limits.TimeoutMsDefault),
            LeaseMs = isPull ? spec.LeaseMs ?? Limits.LeaseMsDefault : null,
            AttemptsMax = spec.AttemptsMax ?? Limits.AttemptsMax,
            RetryForMs = spec.RetryForMs ?? Limits.RetryForMsDefault,
            BackoffInitialMs = spec.BackoffInitialMs ?? Math.Min(Limits.BackoffInitialMsDefault, backoffMaxMs),
            BackoffMaxMs = backoffMaxMs,
            Concurrency = spec.Concurrency,
            RatePerSecond = spec.RatePerSecond,
            IsPaused = spec.IsPaused ?? false,
            PrefersNew = spec.PrefersNew ?? false,
            OnDead = spec.OnDead,
            KeepsResponses = spec.KeepsResponses ?? false,
            KeepsDelivered = spec.KeepsDelivered ?? false,
            Hours = spec.Hours is { } hours ? HoursRules.Tidy(hours) : null,
        };
    }
}
