namespace TimeMachine.Simulation.Together;

/// <summary>The options that a job has drawn, or has from its route or its schedule.</summary>
internal enum JobOption
{
    Lane,
    Concurrency,
    Gap,
    Tags,
    Debounce,
    Expiry,
    AtMostOnce,
    Webhook,
    Pull,
    RouteConcurrency,
    RouteRate,
    Hours,
    OnDead,
    Schedule,
    Overlap,
    Alert,
    Healthy,
    Failing,
    Past,
    Now,
    Future,
}
