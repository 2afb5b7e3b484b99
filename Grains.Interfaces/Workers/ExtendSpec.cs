using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>A worker's request to keep its jobs.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.extend-spec")]
public sealed record ExtendSpec
{
    /// <summary>1 to 1,000 values of <see cref="LeasedJob.Lease"/>.</summary>
    [Id(0)]
    public required ImmutableArray<string> Leases { get; init; }

    /// <summary>The new length, in ms: 1,000 to 3,600,000; null to keep it. A lease never becomes shorter.</summary>
    [Id(1)]
    public int? LeaseMs { get; init; }

    /// <inheritdoc cref="PullSpec.Worker"/>
    [Id(2)]
    public string? Worker { get; init; }

    /// <summary>Whether the jobs wait for this reply before they begin. Known results then wait at most 250 ms for the
    /// others, which are returned as <see cref="LeaseState.Unavailable"/>.</summary>
    [Id(3)]
    public bool IsReceipt { get; init; }

    /// <summary>New progress of some of the jobs, at most one for each lease. Needs protocol 2.</summary>
    [Id(4)]
    public ImmutableArray<LeaseProgress> Progress { get; init; } = [];

    /// <inheritdoc cref="PullSpec.WorkerVersion"/>
    [Id(5)]
    public string? WorkerVersion { get; init; }

    /// <summary>The worker's client library and its version, with the same limits.</summary>
    [Id(6)]
    public string? Client { get; init; }

    /// <summary>For a local node: the number of the lock file that the worker's process holds. It has no effect on
    /// other nodes.</summary>
    [Id(7)]
    public ulong? Process { get; init; }
}
