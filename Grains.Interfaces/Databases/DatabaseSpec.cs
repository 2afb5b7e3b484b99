using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The limits of a database. A null field uses the default from the nodes' settings.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.database-spec")]
public sealed record DatabaseSpec
{
    /// <summary>The database's name: 1 to 256 code points.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The maximum number of routes. A route counts once per 4 KiB of its size, rounded up.</summary>
    [Id(1)]
    public int? RoutesMax { get; init; }

    /// <summary>The maximum number of unfinished jobs.</summary>
    [Id(2)]
    public long? JobsMax { get; init; }

    /// <summary>The maximum bytes of stored jobs, including finished jobs that are still readable.</summary>
    [Id(3)]
    public long? JobBytesMax { get; init; }

    /// <summary>The maximum number of deliveries in progress on each node.</summary>
    [Id(4)]
    public int? ClaimsMax { get; init; }

    /// <summary>The maximum bytes of request bodies that each node reads at a time: at least 1 MiB.</summary>
    [Id(5)]
    public long? RequestBytesMax { get; init; }

    /// <summary>Up to 64 networks (CIDR) and host names that webhooks may reach in addition to public addresses. The
    /// nodes' settings must allow them too. Null allows everything that those settings allow.</summary>
    [Id(6)]
    public ImmutableArray<string>? AllowNetworks { get; init; }

    /// <summary>How long delivered, cancelled and expired jobs stay readable, in ms: a minute to 10 years.</summary>
    [Id(7)]
    public long? FinishedRetentionMs { get; init; }

    /// <summary>How long dead and unknown jobs stay readable, in ms: a minute to 10 years. By default, they stay until
    /// they are redriven or deleted.</summary>
    [Id(8)]
    public long? DeadRetentionMs { get; init; }

    /// <summary>Whether the delivered jobs of all routes keep their meta and attempts for a replay.</summary>
    [Id(9)]
    public bool KeepsDelivered { get; init; }
}
