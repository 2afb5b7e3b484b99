using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.TimeZones;
using CoreFields = TimeMachine.Core.Catalog.RouteFields;
using CoreHeader = TimeMachine.Core.Catalog.RouteHeader;
using CoreRoute = TimeMachine.Core.Catalog.Route;
using Route = TimeMachine.Grains.Interfaces.Route;

namespace TimeMachine.Grains.Mapping;

/// <summary>Converts routes between the types of the contract and of the core.</summary>
internal static class RouteMapper
{
    /// <summary>Returns the fields that a PUT sets. It keeps the pause and the credentials if they are null.</summary>
    public static CoreFields FieldsOfPut(RouteSpec spec) => CoreFields.All
        & ~(spec.IsPaused is null ? CoreFields.IsPaused : 0)
        & ~(spec.Headers is null ? CoreFields.Headers : 0)
        & ~(spec.Authorities is null ? CoreFields.Authorities : 0)
        & ~(spec.ClientCertificate is null ? CoreFields.ClientCertificate : 0)
        & ~(spec.Secrets is null ? CoreFields.Secrets : 0);

    /// <summary>Returns the new values for a <see cref="RouteEdit"/>, with defaults instead of nulls.</summary>
    public static CoreRoute ValuesOf(RouteKey key, RouteSpec spec, TimeZoneData zones)
    {
        var route = RouteDefaults.Apply(key.Database, spec);
        return SameFields<Route, CoreRoute>.Copy(route, new() { Key = key, WebhookUrl = route.WebhookUrl }) with
        {
            Mode = (DeliveryMode)route.Mode,
            TimeoutMs = route.TimeoutMs == Limits.NoTimeoutMs ? RouteLimits.NoTimeoutMs : route.TimeoutMs,

            // With 0, the edit chooses the default: after a PATCH, it depends on the stored longest backoff.
            BackoffInitialMs = spec.BackoffInitialMs ?? 0,
            Hours = route.Hours is { } hours ? HoursMapper.WeeklyOf(hours, zones) : null,
            OnDead = route.OnDead is null ? default : RouteKey.Of(key.Database, route.OnDead),
            Headers = [.. (spec.Headers ?? []).Select(header => new CoreHeader(header.Name, header.Value ?? ""))],
            Authorities = spec.Authorities ?? "",
            ClientCertificate = spec.ClientCertificate ?? "",
            Secrets = [.. (spec.Secrets ?? []).Select(secret => (ReadOnlyMemory<byte>)SecretRules.Decode(secret))],
        };
    }

    /// <summary>Returns the route for clients, without any credential.</summary>
    public static Route RouteOf(CoreRoute route) => SameFields<CoreRoute, Route>.Copy(route, new()
    {
        Database = route.Key.Database,
        Id = route.Key.Id,
        WebhookUrl = route.WebhookUrl,
        Type = route.IsPull ? RouteType.Pull : RouteType.Webhook,
        LeaseMs = route.IsPull ? route.LeaseMs : null,
        Mode = (Interfaces.Delivery)route.Mode,
        Concurrency = route.Concurrency > 0 ? route.Concurrency : null,
        RatePerSecond = route.RatePerSecond > 0 ? route.RatePerSecond : null,
        Hours = route.Hours is { } hours ? HoursMapper.HoursOf(hours) : null,
        OnDead = route.OnDead.IsEmpty ? null : route.OnDead.Id,
        HeaderNames = [.. route.Headers.Select(header => header.Name)],
        Authorities = [.. PemRules.Summaries(route.Authorities)],
        ClientCertificate = PemRules.SummaryOf(route.ClientCertificate),
        SecretCount = route.Secrets.Count,
        Version = route.Revision.Value,
    }) with
    {
        TimeoutMs = route.TimeoutMs == RouteLimits.NoTimeoutMs ? Limits.NoTimeoutMs : route.TimeoutMs,

        // The PATCH that ends such a pause would define a stand-in, and no fill could replace it afterwards.
        IsPausedByRestore = route.IsPausedByRestore && !route.IsStandIn,
    };

    public static ErrorReply? ErrorOf(RouteEditProblem problem) => problem switch
    {
        RouteEditProblem.None => null,
        RouteEditProblem.HeaderWithoutValue => InvalidField.Because(
            "headers", "must have a value for each header that the route does not have yet"),
        RouteEditProblem.SecretWithoutValue => InvalidField.Because(
            "secrets", "must not keep more secrets than the route has"),
        RouteEditProblem.BackoffTooLong => InvalidField.Because(
            "backoff_initial_ms", "must be at most backoff_max_ms of the route"),
        RouteEditProblem.TooLarge => InvalidField.Because(
            "body", $"must make a route of at most {Limits.RouteBytesMax} bytes", $"{Limits.RouteBytesMax} bytes"),
        RouteEditProblem.OutOfRange => InvalidField.Because("body", "must have all fields within their ranges"),
        RouteEditProblem.OtherType => InvalidField.Because("type", "cannot be changed: create another route"),
        _ => throw new ArgumentOutOfRangeException(nameof(problem)),
    };
}
