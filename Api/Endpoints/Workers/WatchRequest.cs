using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The routes for whose jobs a worker waits.</summary>
[DisplayName("a watch")]
internal sealed class WatchRequest : IJsonBody<WatchRequest>
{
    /// <summary>The ids of pull routes.</summary>
    [Required, MaxLength(WatchSpec.RoutesMax)]
    public List<string?>? Routes { get; set; }

    /// <summary>How long to wait for the first job, in milliseconds. A watch waits at least 100. Default: 5000.
    /// </summary>
    [Range(0, Limits.PullWaitMsMax)]
    public long? WaitMs { get; set; }

    /// <summary>The name under which operators see the worker.</summary>
    [Name]
    public string? Worker { get; set; }

    internal WatchSpec Spec => new()
    {
        Routes = [.. (Routes ?? []).Select(static id => id ?? "")],
        WaitMs = (int)(WaitMs ?? Limits.PullWaitMsDefault),
        Worker = Worker,
    };
}
