namespace TimeMachine.Grains.Interfaces;

/// <summary>A worker's request for jobs.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.pull-spec")]
public sealed record PullSpec
{
    /// <summary>The most jobs to return: 1 to 1,000.</summary>
    [Id(0)]
    public int JobsMax { get; init; } = 1;

    /// <summary>How long to wait for the first job, in ms: 0 to 20,000. A pull waits at least 100 ms.</summary>
    [Id(1)]
    public int WaitMs { get; init; } = Limits.PullWaitMsDefault;

    /// <summary>The name under which operators see the worker: 1 to 256 code points.</summary>
    [Id(2)]
    public string? Worker { get; init; }

    /// <summary>Whether the worker offers receipts. It must then obey <see cref="PullReply.AwaitsReceipts"/>.</summary>
    [Id(3)]
    public bool SendsReceipts { get; init; }

    /// <summary>The version of the worker's application, for the list of workers: 1 to 128 printable ASCII characters.
    /// </summary>
    [Id(4)]
    public string? WorkerVersion { get; init; }

    /// <summary>The worker's client library and its version, with the same limits.</summary>
    [Id(5)]
    public string? Client { get; init; }
}
