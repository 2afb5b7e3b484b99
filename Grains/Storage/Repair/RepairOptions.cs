using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>The node that a <see cref="NodeRepair"/> works on.</summary>
public sealed record RepairOptions
{
    public required string DataDirectory { get; init; }

    public required string LogDirectory { get; init; }

    /// <summary>The sizes with which the log was written. Its id comes from the disk.</summary>
    public LogOptions Log { get; init; } = new();

    public JobStoreOptions JobStore { get; init; } = new();

    /// <summary>The time of the repair.</summary>
    public required UnixMs Now { get; init; }

    /// <summary>How far the log was written, according to the node's copy of the plan.</summary>
    public DiskMark Known { get; init; }

    /// <summary>Groups with other voters, of which the operator states that none has intact rows.</summary>
    public IReadOnlyCollection<GroupId> LastCopies { get; init; } = [];

    /// <summary>Whether the cluster has other nodes, and keeps several replicas of each group.</summary>
    public bool MayHavePeers { get; init; }

    /// <summary>The number of vnodes if this is the cluster's only node, which must have them all; otherwise 0.
    /// </summary>
    public int VNodeCount { get; init; }

    internal string StoreDirectory => Path.Combine(DataDirectory, "store");
}
