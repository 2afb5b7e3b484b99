using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Loop;

/// <summary>Steps of a node's turn, in order.</summary>
public enum LoopStep
{
    /// <summary>The clocks were read.</summary>
    Sampled = 1,

    /// <summary>The core has decided; nothing is written or sent yet.</summary>
    Advanced = 2,

    /// <summary>The batches for peers were sent. No committed entry is applied yet.</summary>
    Sent = 3,

    /// <summary>Committed entries are applied; no call is answered yet.</summary>
    Applied = 4,

    /// <summary>Calls are answered.</summary>
    Answered = 5,
}

/// <summary>Observes a node without changing it: for logs and for the checks of a simulation.</summary>
public interface INodeObserver
{
    /// <summary>Called after the log was read, before any replica is opened.</summary>
    public void OnRecovered(LogRecoveryResult recovered)
    {
    }

    /// <summary>Called when the identity is damaged or missing, and was derived from the log and the stores.</summary>
    public void OnIdentityDerived()
    {
    }

    /// <summary>Called after a replica was opened or created, with its entries in the log on disk.</summary>
    public void OnOpened(NodeCore core, GroupId group, IReadOnlyList<LogEntry> entries)
    {
    }

    /// <summary>Called after each step of a turn.</summary>
    public void OnStep(LoopStep step, NodeOutput output)
    {
    }

    /// <summary>Called when a replica is found damaged or lost.</summary>
    public void OnLost(ReplicaLoss loss)
    {
    }

    /// <summary>Called when a group's lost replica has a complete replacement, so that its old rows are deleted.
    /// </summary>
    public void OnReplaced(GroupId group)
    {
    }

    /// <summary>Called for rows that no replica uses, and that stay because their group has lost its majority.
    /// </summary>
    public void OnKept(GroupId group, ReplicaId replica)
    {
    }

    /// <summary>Called when a file operation for a group has failed and the node continues without it.</summary>
    public void OnDiskError(GroupId group, Exception failure)
    {
    }

    /// <summary>Called when a read or write for a group is found to hang.</summary>
    public void OnStoreHangs(GroupId group)
    {
    }

    /// <summary>Called when a scrub has found a damaged batch in the log. The node then renews the log.</summary>
    public void OnLogDamaged(int slot, int offset)
    {
    }

    /// <summary>Called when a scrub or an erasure has skipped a store or the log. The pass is repeated later.</summary>
    public void OnSkipped(string pass, string part, string reason)
    {
    }

    /// <summary>Called when <see cref="IRowDisk.IsIndexFull"/> has changed.</summary>
    public void OnIndexFull(bool isFull)
    {
    }

    /// <summary>Called once a second while <see cref="Node.NodeCore.IsTenantMemoryFull"/> holds.</summary>
    public void OnTenantMemoryFull()
    {
    }

    /// <summary>Called when a running node ends a replica. Its id is dead once that record is synced.</summary>
    public void OnEnded(GroupId group, ReplicaId replica)
    {
    }

    /// <summary>Called after a snapshot has replaced a replica's rows.</summary>
    public void OnInstalled(in ChunkArrival snapshot)
    {
    }
}
