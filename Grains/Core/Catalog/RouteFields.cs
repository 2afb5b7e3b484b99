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
