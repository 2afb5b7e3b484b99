namespace TimeMachine.Core.Catalog;

/// <summary>The fields of a route that a change sets. Numbers are stable and append-only.</summary>
[Flags]
public enum RouteFields
{
    None = 0,
    WebhookUrl = 1 << 0,
    Mode = 1 << 1,
    TimeoutMs = 1 << 2,
    AttemptsMax = 1 << 3,
    RetryForMs = 1 << 4,
    BackoffInitialMs = 1 << 5,
    BackoffMaxMs = 1 << 6,
    Concurrency = 1 << 7,
    RatePerSecond = 1 << 8,
    IsPaused = 1 << 9,
    PrefersNew = 1 << 10,
    Method = 1 << 11,
    Headers = 1 << 12,
    Authorities = 1 << 13,
    ClientCertificate = 1 << 14,
    Secrets = 1 << 15,
    OnDead = 1 << 16,
    LeaseMs = 1 << 17,
    KeepsResponses = 1 << 18,
    KeepsDelivered = 1 << 19,
    Hours = 1 << 20,
    Keeps = KeepsResponses | KeepsDelivered,
    All = (1 << 21) - 1,
}

/// <summary>A use of routes that older nodes do not know.</summary>
/// <param name="Level">The feature level that it needs.</param>
/// <param name="Fields">A patch that names one of these needs the level, whatever the value is.</param>
/// <param name="Text">How the refusal at a lower level begins.</param>
/// <param name="IsUsedBy">Whether a route's values need the level.</param>
public sealed record RouteFeature(FeatureLevel Level, RouteFields Fields, string Text, Func<Route, bool> IsUsedBy);

/// <summary>The property and the feature level of each of the <see cref="RouteFields"/>.</summary>
internal static class RouteFieldTable
{
    /// <summary>Newest first.</summary>
    internal static readonly RouteFeature[] Features =
    [
        new(FeatureLevel.RestorePauses, RouteFields.None, "A route can show that a restore has paused it",
            static route => route.IsPausedByRestore),
        new(FeatureLevel.UnlimitedAttempts, RouteFields.None, "Attempts can run without a time limit",
            static route => route.TimeoutMs == RouteLimits.NoTimeoutMs),
        new(FeatureLevel.OpeningHours, RouteFields.Hours, "A route can have hours", static route => route.HasHours),
        new(FeatureLevel.PullConcurrency, RouteFields.None, "A pull route can have a concurrency",
            static route => route is { IsPull: true, Concurrency: > 0 }),
        new(FeatureLevel.Pull, RouteFields.LeaseMs, "Pull routes can be used", static route => route.IsPull),
        new(FeatureLevel.History, RouteFields.Keeps, "keep_responses and keep_delivered can be set",
            static route => route.KeepsResponses || route.KeepsDelivered),
        new(FeatureLevel.OnDead, RouteFields.OnDead, "on_dead can be set", static route => !route.OnDead.IsEmpty),
    ];

    public static RouteFeature? NewestFeatureOf(Route route, RouteFields patched) =>
        Array.Find(Features, feature => feature.IsUsedBy(route) || (feature.Fields & patched) != 0);

    /// <summary>Returns <paramref name="old"/> with the named fields of <paramref name="values"/>. Headers and secrets
    /// stay as they are, because <see cref="RouteEdit"/> merges them.</summary>
    public static Route Copy(RouteFields fields, Route values, Route old)
    {
        return old with
        {
            WebhookUrl = SourceOf(RouteFields.WebhookUrl).WebhookUrl,
            Mode = SourceOf(RouteFields.Mode).Mode,
            TimeoutMs = SourceOf(RouteFields.TimeoutMs).TimeoutMs,
            AttemptsMax = SourceOf(RouteFields.AttemptsMax).AttemptsMax,
            RetryForMs = SourceOf(RouteFields.RetryForMs).RetryForMs,
            BackoffInitialMs = SourceOf(RouteFields.BackoffInitialMs).BackoffInitialMs,
            BackoffMaxMs = SourceOf(RouteFields.BackoffMaxMs).BackoffMaxMs,
            Concurrency = SourceOf(RouteFields.Concurrency).Concurrency,
            RatePerSecond = SourceOf(RouteFields.RatePerSecond).RatePerSecond,
            IsPaused = SourceOf(RouteFields.IsPaused).IsPaused,
            IsPausedByRestore = SourceOf(RouteFields.IsPaused).IsPausedByRestore,
            PrefersNew = SourceOf(RouteFields.PrefersNew).PrefersNew,
            Method = SourceOf(RouteFields.Method).Method,
            Authorities = SourceOf(RouteFields.Authorities).Authorities,
            ClientCertificate = SourceOf(RouteFields.ClientCertificate).ClientCertificate,
            OnDead = SourceOf(RouteFields.OnDead).OnDead,
            LeaseMs = SourceOf(RouteFields.LeaseMs).LeaseMs,
            KeepsResponses = SourceOf(RouteFields.KeepsResponses).KeepsResponses,
            KeepsDelivered = SourceOf(RouteFields.KeepsDelivered).KeepsDelivered,
            Hours = SourceOf(RouteFields.Hours).Hours,
        };

        Route SourceOf(RouteFields field) => (fields & field) != 0 ? values : old;
    }
}
