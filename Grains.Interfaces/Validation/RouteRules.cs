using System.Collections.Immutable;
using System.Globalization;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates routes. The nodes also check whether webhooks may reach the route's URL.</summary>
public static class RouteRules
{
    private static readonly string[] Methods = ["POST", "PUT", "PATCH"];

    private static readonly RouteFields KnownFields =
        Enum.GetValues<RouteFields>().Aggregate(static (known, next) => known | next);

    /// <summary>Returns the error if a route is invalid; otherwise null. The error never shows a credential. If
    /// <paramref name="isNew"/> is true, each header and secret must have a value.</summary>
    public static ErrorReply? Check(RouteSpec? route, bool isNew) => route is null
        ? InvalidField.Because("route", "is required")
        : NameRules.Check("id", route.Id)
            ?? (route.Type == RouteType.Pull || route.LeaseMs is not null
                ? null
                : WebhookUrlRules.Check(route.WebhookUrl, out _))
            ?? CheckType(route with { Type = route.Type ?? RouteType.Webhook })
            ?? CheckPolicy(route)
            ?? CheckBackoff(route)
            ?? CheckRequest(route, isNew);

    /// <summary>Returns the error if a patch is invalid; otherwise null. The error never shows a credential. The
    /// rules that depend on the route's type are checked only if the patch has it.</summary>
    public static ErrorReply? CheckPatch(RouteSpec? route, RouteFields fields)
    {
        const RouteFields backoffs = RouteFields.BackoffInitialMs | RouteFields.BackoffMaxMs;
        if (route is null)
        {
            return InvalidField.Because("route", "is required");
        }

        if (fields == RouteFields.None || (fields & ~KnownFields) != 0)
        {
            return InvalidField.Because("body", "must have at least one field to change");
        }

        var isUrlSet = (fields & RouteFields.WebhookUrl) != 0 && route.Type != RouteType.Pull;
        return NameRules.Check("id", route.Id)
            ?? (isUrlSet ? WebhookUrlRules.Check(route.WebhookUrl, out _) : null)
            ?? CheckType(route)
            ?? CheckPolicy(route)
            ?? ((fields & backoffs) == backoffs ? CheckBackoff(route) : null)
            ?? CheckRequest(route, isNew: false);
    }

    private static ErrorReply? CheckType(RouteSpec route) => route.Type switch
    {
        RouteType.Webhook when route.LeaseMs is not null => InvalidField.Because("lease_ms", "needs the type pull"),
        RouteType.Webhook when route.TimeoutMs == Limits.NoTimeoutMs =>
            InvalidField.Because("timeout_ms", "can be -1, for no limit, only with the type pull"),
        RouteType.Webhook => CheckRange("timeout_ms", route.TimeoutMs, Limits.TimeoutMsMax),
        RouteType.Pull when WebhookFieldOf(route) is { } field => InvalidField.Because(field, "is not for pull routes"),
        RouteType.Pull or null => CheckPullTimeout(route.TimeoutMs) ?? WorkerRules.CheckLeaseMs(route.LeaseMs),
        _ => InvalidField.Because("type", "must be REST or pull", "REST, pull"),
    };

    private static ErrorReply? CheckPullTimeout(int? timeoutMs) =>
        timeoutMs == Limits.NoTimeoutMs ? null : CheckRange("timeout_ms", timeoutMs, Limits.PullTimeoutMsMax);

    private static string? WebhookFieldOf(RouteSpec route) =>
        !string.IsNullOrEmpty(route.WebhookUrl) ? "webhook_url"
        : route.Method is not (null or "POST") ? "method"
        : route.Headers is { IsDefaultOrEmpty: false } ? "headers"
        : route.Secrets is { IsDefaultOrEmpty: false } ? "secrets"
        : !string.IsNullOrEmpty(route.Authorities) ? "authorities"
        : !string.IsNullOrEmpty(route.ClientCertificate) ? "client_certificate"
        : null;

    private static ErrorReply? CheckPolicy(RouteSpec route) =>
        CheckMode(route.Mode)
            ?? CheckRange("attempts_max", route.AttemptsMax, Limits.AttemptsMax)
            ?? CheckRange("retry_for_ms", route.RetryForMs, Limits.RetryForMsMax)
            ?? CheckRange("backoff_initial_ms", route.BackoffInitialMs, Limits.BackoffMsMax)
            ?? CheckRange("backoff_max_ms", route.BackoffMaxMs, Limits.BackoffMsMax)
            ?? CheckRange("concurrency", route.Concurrency, Limits.ConcurrencyMax)
            ?? CheckRange("rate_per_s", route.RatePerSecond, Limits.RatePerSecondMax)
            ?? HoursRules.Check(route.Hours)
            ?? CheckOnDead(route);

    private static ErrorReply? CheckOnDead(RouteSpec route) =>
        route.OnDead is null ? null
        : route.OnDead == route.Id ? InvalidField.Because("on_dead", "must name another route")
        : NameRules.Check("on_dead", route.OnDead);

    private static ErrorReply? CheckRequest(RouteSpec route, bool isNew) =>
        CheckMethod(route.Method)
            ?? HeaderRules.Check(route.Headers, isNew)
            ?? PemRules.CheckAuthorities(route.Authorities)
            ?? PemRules.CheckClient(route.ClientCertificate)
            ?? CheckSecrets(route.Secrets, isNew);

    private static ErrorReply? CheckMethod(string? method)
    {
        var allowed = string.Join(", ", Methods);
        return method is null || Methods.Contains(method)
            ? null
            : InvalidField.Because("method", $"must be one of {allowed}", allowed);
    }

    private static ErrorReply? CheckRange(string field, long? value, long max) =>
        value is { } given && (given < 1 || given > max) ? InvalidField.NotWithin(field, 1, max) : null;

    /// <summary>The initial backoff must not exceed the maximum. Its default never does.</summary>
    private static ErrorReply? CheckBackoff(RouteSpec route)
    {
        var maxMs = route.BackoffMaxMs ?? Limits.BackoffMaxMsDefault;
        if (route.BackoffInitialMs is not { } initialMs || initialMs <= maxMs)
        {
            return null;
        }

        var invariant = CultureInfo.InvariantCulture;
        var byDefault = route.BackoffMaxMs is null ? " by default" : "";
        return InvalidField.Because(
            "backoff_initial_ms",
            string.Create(invariant, $"must be at most backoff_max_ms, which is {maxMs}{byDefault}"),
            string.Create(invariant, $"1 to {maxMs}"));
    }

    private static ErrorReply? CheckMode(Delivery? mode) =>
        mode is null or Delivery.AtLeastOnce or Delivery.AtMostOnce
            ? null
            : InvalidField.Because("mode", "must be at_least_once or at_most_once", "at_least_once, at_most_once");

    private static ErrorReply? CheckSecrets(ImmutableArray<string>? secrets, bool isNew)
    {
        if (secrets is not { IsDefaultOrEmpty: false } given)
        {
            return null;
        }

        if (given.Length > Limits.SecretsMax)
        {
            return InvalidField.Because("secrets", "must be one or two", "1 to 2");
        }

        return given.All(secret => SecretRules.Decode(secret) is not null || (!isNew && string.IsNullOrEmpty(secret)))
            ? null
            : InvalidField.Because("secrets", "must each be whsec_ and base64 of 24 to 64 bytes", "24 to 64 bytes");
    }
}
