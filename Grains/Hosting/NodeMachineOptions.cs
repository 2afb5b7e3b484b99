using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Memory;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains.Hosting;

/// <summary>A node's settings at its start. The caller has validated them.</summary>
public sealed record NodeMachineOptions
{
    public required NodeId Self { get; init; }

    /// <summary>The directory of the node's identity, lock and job stores.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>The directory of the node's log; it holds no other files.</summary>
    public required string LogDirectory { get; init; }

    /// <inheritdoc cref="NodeLoopOptions.RepairCommand"/>
    public string RepairCommand { get; init; } = "tm node repair";

    /// <summary>The log's sizes. Its id comes from the disk's identity.</summary>
    public LogOptions Log { get; init; } = new();

    public NodeOptions Node { get; init; } = new();

    public JobStoreOptions JobStore { get; init; } = new();

    public StoreLimits StoreLimits { get; init; } = new();

    /// <inheritdoc cref="StoreResources.OnBuildingIndex"/>
    public Action<string>? OnBuildingIndex { get; init; }

    /// <summary>Whether a node with an empty disk forms a new cluster of one node. Otherwise it joins a cluster, which
    /// assigns replicas to it.</summary>
    public bool Forms { get; init; }

    /// <inheritdoc cref="NodeLoopOptions.Known"/>
    public DiskMark Known { get; init; }

    /// <inheritdoc cref="NodeLoopOptions.Generations"/>
    public IReadOnlyList<int> Generations { get; init; } = [];

    /// <summary>Receives lost replicas and disk errors, on the node's thread; null for none.</summary>
    public INodeObserver? Observer { get; init; }

    /// <summary>A random seed that no earlier start of the process used.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Returns these options with the limits of a memory budget.</summary>
    internal NodeMachineOptions Within(MemoryBudget memory) => this with
    {
        StoreLimits = StoreLimits with
        {
            CacheBytesMax = memory.BytesOf(MemoryPart.Cache),
            IndexBytesMax = memory.BytesOf(MemoryPart.Indexes),
            SnapshotBytesMax = memory.BytesOf(MemoryPart.Snapshots),
        },
        Node = Node with
        {
            ChangeBytesMax = memory.BytesOf(MemoryPart.Events),
            TenantAndIndexBytesMax = memory.TenantAndIndexBytes,
            Engine = Node.Engine with { EntryBytesMax = memory.BytesOf(MemoryPart.Entries) },
            Trigger = Node.Trigger with
            {
                ClaimBytesMax = memory.BytesOf(MemoryPart.Claims),
                PullBytesMax = memory.BytesOf(MemoryPart.Pulls),
                ArmedMax = (int)(memory.BytesOf(MemoryPart.Timers) / NodeMemory.BytesPerTimer),
            },
            Checkpoints = Node.Checkpoints with
            {
                FreshBytesMax = memory.BytesOf(MemoryPart.Memtables),

                // A checkpoint needs as much memory again as its rows have.
                ReplicaFreshBytesMax =
                    Math.Min(Node.Checkpoints.ReplicaFreshBytesMax, memory.BytesOf(MemoryPart.Memtables) / 4),
            },
        },
    };
}
