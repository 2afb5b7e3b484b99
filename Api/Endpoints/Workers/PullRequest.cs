using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>A worker's request for jobs.</summary>
[DisplayName("a pull")]
internal sealed class PullRequest : IJsonBody<PullRequest>
{
    /// <summary>The most jobs to return. Default: 1.</summary>
    [Range(1, Limits.LeasesMax)]
    public long? Max { get; set; }

    /// <summary>How long to wait for the first job, in milliseconds. A pull waits at least 100. With 0, it also
    /// waits up to 1,300 for due jobs that are already on their way. Default: 5000.</summary>
    [Range(0, Limits.PullWaitMsMax)]
    public long? WaitMs { get; set; }

    /// <summary>The name under which operators see the worker.</summary>
    [Name]
    public string? Worker { get; set; }

    internal PullSpec Spec =>
        new() { JobsMax = (int)(Max ?? 1), WaitMs = (int)(WaitMs ?? Limits.PullWaitMsDefault), Worker = Worker };
}
