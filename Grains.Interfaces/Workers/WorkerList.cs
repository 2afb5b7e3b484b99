using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The workers of a database.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.worker-list")]
public sealed record WorkerList : Reply
{
    /// <summary>The highest number of <see cref="Workers"/>.</summary>
    public const int WorkersMax = 1_000;

    /// <summary>When the list was made, in ms since 1970.</summary>
    [Id(0)]
    public long NowMs { get; init; }

    /// <summary>False if connected workers may be missing, or the numbers of running jobs may be wrong: a node did not
    /// respond, a vnode is changing its leader, or there are too many workers.</summary>
    [Id(1)]
    public bool IsComplete { get; init; }

    /// <summary>Those that are connected or run jobs come first, by name. The others follow, newest first.</summary>
    [Id(2)]
    public ImmutableArray<ListedWorker> Workers { get; init; } = [];
}

/// <summary>All workers that have one name.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.listed-worker")]
public sealed record ListedWorker
{
    /// <summary>The first 128 bytes of the name, as in the attempts of a job.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The version of its application; null if its last call had none.</summary>
    [Id(1)]
    public string? Version { get; init; }

    /// <summary>Its client library; null if its last call named none.</summary>
    [Id(2)]
    public string? Client { get; init; }

    /// <summary>Whether it has called in the last 30 s.</summary>
    [Id(3)]
    public bool IsConnected { get; init; }

    /// <summary>When it last began a pull or an extend, in ms since 1970; null if no node remembers that.</summary>
    [Id(4)]
    public long? LastContactMs { get; init; }

    /// <summary>Its routes, by id.</summary>
    [Id(5)]
    public ImmutableArray<WorkerRoute> Routes { get; init; } = [];
}

/// <summary>A route of a worker.</summary>
/// <param name="Id">The id of the route.</param>
/// <param name="RunningCount">The jobs of this route whose leases the worker has extended, and still holds.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.worker-route")]
public sealed record WorkerRoute([property: Id(0)] string Id, [property: Id(1)] int RunningCount)
{
    /// <summary>Whether the worker has reported that it has no room for another job of this route.</summary>
    [Id(2)]
    public bool IsBusy { get; init; }
}
