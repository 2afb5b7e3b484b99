using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The routes for whose jobs a worker waits.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.watch-spec")]
public sealed record WatchSpec
{
    /// <summary>The most routes of one watch.</summary>
    public const int RoutesMax = 256;

    /// <summary>The ids of 1 to 256 routes.</summary>
    [Id(0)]
    public ImmutableArray<string> Routes { get; init; } = [];

    /// <summary>How long to wait for the first job, in ms: 0 to 20,000. A watch waits at least 100 ms.</summary>
    [Id(1)]
    public int WaitMs { get; init; } = Limits.PullWaitMsDefault;

    /// <inheritdoc cref="PullSpec.Worker"/>
    [Id(2)]
    public string? Worker { get; init; }

    /// <inheritdoc cref="PullSpec.WorkerVersion"/>
    [Id(3)]
    public string? WorkerVersion { get; init; }

    /// <inheritdoc cref="PullSpec.Client"/>
    [Id(4)]
    public string? Client { get; init; }

    /// <summary>Whether the worker has no room for a job of these routes, and calls only to stay listed.</summary>
    [Id(5)]
    public bool IsBusy { get; init; }
}
