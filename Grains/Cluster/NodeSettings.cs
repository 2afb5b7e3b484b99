using System.ComponentModel.DataAnnotations;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Cluster;

/// <summary>A node's name, its directories, and how it forms or joins a cluster.</summary>
public sealed class NodeSettings
{
    /// <summary>The node's stable name, 1 to 64 letters, digits, hyphens, dots and underscores. No two nodes of a
    /// cluster share one.</summary>
    [Required]
    [RegularExpression("^[A-Za-z0-9._-]{1,64}$")]
    public string Name { get; set; } = "node1";

    /// <summary>The directory of the node's job stores. Nothing else may use it.</summary>
    [Required]
    public string DataDirectory { get; set; } = "data/node1/data";

    /// <summary>The directory of the node's log. Nothing else may use it.</summary>
    [Required]
    public string LogDirectory { get; set; } = "data/node1/raft";

    /// <summary>Whether the directories may be on a network share or a temporary disk outside development.</summary>
    public bool AllowUnsafeDisk { get; set; }

    /// <summary>The number of vnodes of a cluster that this node forms: 1 to 4,096. Fixed for the life of the cluster.
    /// </summary>
    [Range(1, ShardMap.VNodesMax)]
    public int VNodes { get; set; } = 64;

    /// <summary>The number of replicas of each vnode in a cluster that this node forms: 1 to 7. With fewer nodes, there
    /// are fewer replicas. Use <c>/cluster/configure</c> to change it later.</summary>
    [Range(1, ShardMap.ReplicasMax)]
    public int Replicas { get; set; } = 3;

    /// <summary>How many nodes a new cluster waits for: 1 to 256. It accepts no job until that many have joined and
    /// every vnode has its replicas. This has no effect on a cluster that has been ready.</summary>
    [Range(1, ShardMap.NodesMax)]
    public int ExpectedNodes { get; set; } = 1;

    /// <summary>The node's zone: up to 64 letters, digits, hyphens, dots and underscores; empty for none. With three or
    /// more zones, no zone holds a majority of a vnode's replicas.</summary>
    [RegularExpression("^[A-Za-z0-9._-]{0,64}$")]
    public string Zone { get; set; } = "";

    /// <summary>How long another node must be away until its replicas are rebuilt on the remaining nodes: 15 to
    /// 31,536,000 seconds. The value of the system group's leader applies.</summary>
    [Range(15, 31_536_000)]
    public int HealAfterSeconds { get; set; } = 600;

    /// <summary>Whether the node joins the cluster by itself when it starts for the first time; if not, it waits for
    /// <c>/cluster/join</c>.</summary>
    public bool JoinsByItself { get; set; } = true;

    /// <summary>Whether the node accepts disks that are an older copy. Only for restoring a whole cluster from copies
    /// of the same time: everything acknowledged later is lost.</summary>
    public bool AcceptsOlderCopy { get; set; }

    /// <summary>Caps the feature level that this node reads: 6 to 65,535. The cluster does not rise above this level,
    /// so the previous version can be installed again.</summary>
    [Range(FeatureLevel.FloorValue, ushort.MaxValue)]
    public int FeatureLevelMax { get; set; } = ushort.MaxValue;

    /// <summary>How many routes have their own metrics: 0 to 100,000. All others share metrics with the label
    /// <c>route="other"</c>. Each route has 12 series on each node.</summary>
    [Range(0, 100_000)]
    public int RouteMetricsMax { get; set; } = 1_000;

    /// <summary>The memory for the recent changes of jobs, from which event streams resume: 1 to 1,024 MiB. At the
    /// limit, the oldest changes are dropped. Unless it is set, a low memory limit lowers it.</summary>
    [Range(1, 1_024)]
    public int EventMemoryMib { get => EventMemoryMibIfSet ?? 64; set => EventMemoryMibIfSet = value; }

    /// <summary>The memory of the node's process: 0 to 16,777,216 MiB. With 0, it is the limit of the container or the
    /// heap.</summary>
    [Range(0, 16_777_216)]
    public int MemoryLimitMib { get; set; }

    internal int? EventMemoryMibIfSet { get; private set; }

    /// <summary>A file with newer time-zone data for schedules, in Noda Time's format NZD. If it is empty, the node
    /// uses
    /// its built-in data.</summary>
    [TimeZoneFile]
    public string TimeZoneFile { get; set; } = "";
}
