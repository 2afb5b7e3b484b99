namespace TimeMachine.Grains.Interfaces;

/// <summary>The fields of a <see cref="RouteSpec"/> that <see cref="IRoutesGrain.PatchAsync"/> sets.</summary>
[Flags]
[GenerateSerializer]
[Alias("timemachine.route-fields")]
public enum RouteFields
{
    /// <summary>No field.</summary>
    None = 0,

    /// <summary><see cref="RouteSpec.WebhookUrl"/>.</summary>
    WebhookUrl = 1 << 0,

    /// <summary><see cref="RouteSpec.Mode"/>.</summary>
    Mode = 1 << 1,

    /// <summary><see cref="RouteSpec.TimeoutMs"/>.</summary>
    TimeoutMs = 1 << 2,

    /// <summary><see cref="RouteSpec.AttemptsMax"/>.</summary>
    AttemptsMax = 1 << 3,

    /// <summary><see cref="RouteSpec.RetryForMs"/>.</summary>
    RetryForMs = 1 << 4,

    /// <summary><see cref="RouteSpec.BackoffInitialMs"/>.</summary>
    BackoffInitialMs = 1 << 5,

    /// <summary><see cref="RouteSpec.BackoffMaxMs"/>.</summary>
    BackoffMaxMs = 1 << 6,

    /// <summary><see cref="RouteSpec.Concurrency"/>.</summary>
    Concurrency = 1 << 7,

    /// <summary><see cref="RouteSpec.RatePerSecond"/>.</summary>
    RatePerSecond = 1 << 8,

    /// <summary><see cref="RouteSpec.IsPaused"/>.</summary>
    IsPaused = 1 << 9,

    /// <summary><see cref="RouteSpec.PrefersNew"/>.</summary>
    PrefersNew = 1 << 10,

    /// <summary><see cref="RouteSpec.Method"/>.</summary>
    Method = 1 << 11,

    /// <summary><see cref="RouteSpec.Headers"/>.</summary>
    Headers = 1 << 12,

    /// <summary><see cref="RouteSpec.Authorities"/>.</summary>
    Authorities = 1 << 13,

    /// <summary><see cref="RouteSpec.ClientCertificate"/>.</summary>
    ClientCertificate = 1 << 14,

    /// <summary><see cref="RouteSpec.Secrets"/>.</summary>
    Secrets = 1 << 15,

    /// <summary><see cref="RouteSpec.OnDead"/>.</summary>
    OnDead = 1 << 16,

    /// <summary>The fields from <see cref="WebhookUrl"/> to <see cref="OnDead"/>.</summary>
    All = (1 << 17) - 1,

    /// <summary><see cref="RouteSpec.LeaseMs"/>.</summary>
    LeaseMs = 1 << 17,

    /// <summary><see cref="RouteSpec.KeepsResponses"/>.</summary>
    KeepsResponses = 1 << 18,

    /// <summary><see cref="RouteSpec.KeepsDelivered"/>.</summary>
    KeepsDelivered = 1 << 19,

    /// <summary><see cref="RouteSpec.Hours"/>.</summary>
    Hours = 1 << 20,
}
