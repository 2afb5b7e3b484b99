namespace TimeMachine.Grains.Interfaces;

/// <summary>The limits and the usage of a database.</summary>
/// <param name="Record">The limits that were set; a field is null if its default applies.</param>
/// <param name="Effective">The limits in force; a field is null if the nodes' own limit applies.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.database")]
public sealed record Database([property: Id(0)] DatabaseSpec Record, [property: Id(1)] DatabaseSpec Effective)
{
    /// <summary>The number of the command that last changed the record; 0 if there is no record.</summary>
    [Id(2)]
    public long Version { get; init; }

    /// <summary>The routes, counted as for <see cref="DatabaseSpec.RoutesMax"/>.</summary>
    [Id(3)]
    public int RouteCount { get; init; }

    /// <summary>The number of unfinished jobs; null in a list, which does not count them.</summary>
    [Id(4)]
    public long? JobCount { get; init; }

    /// <summary>The bytes of stored jobs; null in a list, which does not count them.</summary>
    [Id(5)]
    public long? JobBytes { get; init; }

    /// <summary>The number of dead jobs. Only <see cref="IDatabasesGrain.ListUndecidedAsync"/> counts them.</summary>
    [Id(6)]
    public long? DeadCount { get; init; }

    /// <summary>The same for unknown jobs, including those in doubt.</summary>
    [Id(7)]
    public long? UnknownCount { get; init; }

    /// <summary>The <see cref="ClusterView.Fingerprint"/> of its cluster; null in a list.</summary>
    [Id(8)]
    public string? Fingerprint { get; init; }
}
