using TimeMachine.Core.Cluster;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Rows;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.SlowDisks;

/// <summary>The nodes of a run with slow disks, and the kind of disk that it slows down.</summary>
internal sealed record SlowCluster(SimRun Run, ClusterPlan Plan, List<SimNode> Nodes, DiskKinds Disk)
{
    /// <summary>Rises with each change of a leader.</summary>
    public long TermSum => Groups.GroupBy(static raft => raft.Group)
        .Sum(static replicas => replicas.Max(static raft => raft.Term.Value));

    public long SyncedBatchSum => Nodes.Sum(static node => node.Core!.Engine.Log.SyncedBatch);

    public bool IsGreen => Health.Status == HealthStatus.Green;

    /// <summary>The health's text about slow disks; empty if there is none.</summary>
    public string SlowText => Health.Problems.FirstOrDefault(static each => each.Code == "disk_slow")?.Message ?? "";

    private IEnumerable<RaftCore> Groups => Nodes.SelectMany(static node => node.Core?.Engine.Groups ?? []);

    private ClusterHealth Health => ClusterHealth.Of(
        Plan.ForKeeper, new(Nodes.Where(static node => node.Core is not null).Select(static node => node.Report())));

    public static bool Leads(SimNode node) => node.Core!.Engine.Groups.Any(static raft => raft.Role == RaftRole.Leader);

    /// <summary>Returns how the health must name a node's slow disk.</summary>
    public string NameOf(SimNode node) => $"{node.Name} ({(Disk == DiskKinds.Log ? "log" : "data")} disk)";

    /// <summary>Adds a time to each sync and read of a node's disk.</summary>
    public void Slow(SimNode node, long addedUs)
    {
        if (Disk == DiskKinds.Log)
        {
            node.Host.LogDisk.AddedSyncUs = addedUs;
        }
        else
        {
            node.Reads.AddedUs = addedUs;
        }
    }

    /// <summary>Lets both disks of a node complete nothing until a time.</summary>
    public static void Stall(SimNode node, long untilUs)
    {
        node.Host.LogDisk.StalledUntilUs = untilUs;
        node.Host.CheckpointDisk.StalledUntilUs = untilUs;
        node.Reads.StalledUntilUs = untilUs;
    }

    /// <summary>Empties the caches, so that due jobs need the data disk, as those that were stored long ago do.
    /// </summary>
    public void EvictRows()
    {
        foreach (var replica in Nodes.SelectMany(static node => node.Core?.Replicas ?? []))
        {
            (replica.Store.Cache as ColdRows)?.Evict();
        }
    }
}
