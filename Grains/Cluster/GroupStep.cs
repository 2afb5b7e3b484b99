namespace TimeMachine.Grains.Cluster;

/// <summary>A membership change or a leadership transfer that a group's leader is asked to make.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.group-step")]
internal sealed record GroupStep
{
    [Id(0)]
    public int Group { get; init; }

    /// <summary>A value of <c>ReconcileKind</c>.</summary>
    [Id(1)]
    public byte Kind { get; init; }

    [Id(2)]
    public ulong Replica { get; init; }

    [Id(3)]
    public int Node { get; init; }

    /// <summary>The log index of the configuration for which the step was decided.</summary>
    [Id(4)]
    public long ConfigurationIndex { get; init; }
}
