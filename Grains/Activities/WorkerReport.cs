namespace TimeMachine.Grains.Activities;

/// <summary>One node's part of a database's list of workers.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.worker-report")]
internal sealed record WorkerReport
{
    /// <summary>A report has only the newest contacts.</summary>
    public const int ContactsMax = 5_000;

    [Id(0)]
    public List<WorkerContact> Contacts { get; init; } = [];

    /// <summary>The running jobs in the vnodes that the node leads. The limit of leases bounds this list.</summary>
    [Id(1)]
    public List<WorkerLoad> Loads { get; init; } = [];

    /// <summary>The number of these vnodes.</summary>
    [Id(2)]
    public int VNodeCount { get; init; }

    /// <summary>Whether connected workers may be missing, because the node has too many.</summary>
    [Id(3)]
    public bool HasLosses { get; init; }
}

/// <summary>A worker's last call to one node for one route. It has an age instead of a time, so that the clocks of the
/// nodes need not agree.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.worker-contact")]
internal sealed record WorkerContact(
    [property: Id(0)] string Worker,
    [property: Id(1)] string Route,
    [property: Id(2)] long SilentMs,
    [property: Id(3)] string? Version,
    [property: Id(4)] string? Client,
    [property: Id(5)] bool IsBusy = false);

/// <summary>The number of a route's jobs that a worker runs.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.worker-load")]
internal sealed record WorkerLoad(
    [property: Id(0)] string Worker, [property: Id(1)] string Route, [property: Id(2)] int RunningCount);
