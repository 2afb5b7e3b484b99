using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Loop;

/// <summary>A replica that a new disk begins with. Its id is derived from the disk's identity.</summary>
public sealed record FirstReplica(GroupId Group, ReplicaId Replica, Configuration Configuration);

/// <summary>The settings of a node. The host has validated them.</summary>
public sealed record NodeLoopOptions
{
    public required NodeId Self { get; init; }

    /// <summary>The name of the node's data directory, for error messages.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>The name of the node's log directory, for error messages.</summary>
    public required string LogDirectory { get; init; }

    /// <summary>The command that repairs this node's directories, for error messages.</summary>
    public string RepairCommand { get; init; } = "tm node repair";

    /// <summary>The sizes of the log. The log id is replaced by the disk's tag.</summary>
    public required LogOptions Log { get; init; }

    public required NodeOptions Node { get; init; }

    /// <summary>Returns the replicas that a new disk begins with. Null if the node gets its replicas from the cluster
    /// that it joins.</summary>
    public Func<NodeIdentity, IEnumerable<FirstReplica>>? Formation { get; init; }

    /// <summary>The tag for a new disk, or one that lost its log: random, not 0, and different at each start.</summary>
    public required uint NewTag { get; init; }

    /// <summary>How far this node's disk was written, according to the cluster's last record.</summary>
    public DiskMark Known { get; init; }

    /// <summary>The plan's <see cref="Generation"/> of each group, by its number; a missing one is 0. No replica of an
    /// earlier generation sends or handles a message.</summary>
    public IReadOnlyList<int> Generations { get; init; } = [];

    /// <summary>A random seed that no earlier process of this node has used.</summary>
    public required ulong Seed { get; init; }
}
