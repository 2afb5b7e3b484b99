namespace TimeMachine.Simulation.Lateness;

/// <summary>The kinds of webhooks whose lateness has a rule of its own.</summary>
internal enum WebhookKind
{
    /// <summary>A job with default settings, or one for a worker.</summary>
    Plain,

    /// <summary>Some first attempts fail.</summary>
    Retry,

    Schedule,

    AtMostOnce,

    /// <summary>The route has a concurrency and a rate, which its jobs do not reach.</summary>
    Limited,

    /// <summary>The route has opening hours.</summary>
    Hours,

    /// <summary>Other jobs of the route always get status 500.</summary>
    BesideFailures,

    /// <summary>Another lane of the route always gets status 429 with Retry-After.</summary>
    BesideQuota,
}
