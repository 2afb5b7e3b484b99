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

/// <summary>The property of each of the <see cref="RouteFields"/>.</summary>
internal static class RouteFieldTable
{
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
