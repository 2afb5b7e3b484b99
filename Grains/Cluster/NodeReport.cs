using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Cluster;

[GenerateSerializer]
[Immutable]
[Alias("timemachine.node-report")]
internal sealed record NodeReport
{
    [Id(0)]
    public int Node { get; init; }

    /// <summary>The random number that identifies the node's disk.</summary>
    [Id(1)]
    public uint Tag { get; init; }

    /// <summary>Whether the node can send the jobs of all vnodes that it leads.</summary>
    [Id(2)]
    public bool IsReady { get; init; }

    /// <summary>Whether the node may become a leader: its clock and disk are good, and it is not stopping.</summary>
    [Id(3)]
    public bool MayLead { get; init; }

    [Id(4)]
    public List<ReplicaReport> Replicas { get; init; } = [];

    /// <summary>Removed or damaged replicas, whose ids are never used again.</summary>
    [Id(5)]
    public List<ulong> Dead { get; init; } = [];

    /// <summary>Empty if the node has no REST interface.</summary>
    [Id(6)]
    public string RestAddress { get; init; } = "";

    /// <summary>Whether the node has lost its log and waits for replicas.</summary>
    [Id(7)]
    public bool IsLogLost { get; init; }

    /// <summary>The cluster's feature level, as the node knows it.</summary>
    [Id(8)]
    public int Level { get; init; }

    /// <summary>The highest feature level that the node reads.</summary>
    [Id(9)]
    public int LevelMax { get; init; }

    /// <summary>How far the node's clock is ahead of the lower median of all.</summary>
    [Id(10)]
    public long ClockSkewMs { get; init; }

    [Id(11)]
    public bool IsStorageFull { get; init; }

    [Id(12)]
    public List<NodeDisk> Disks { get; init; } = [];
}
