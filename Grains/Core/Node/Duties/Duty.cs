using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>An entry that a replica has just applied. Its index and term are the replica's applied point.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="Core">The replica's Raft state.</param>
/// <param name="Kind">The kind of the entry.</param>
/// <param name="Output">The entry's effects. They are valid only during the call.</param>
/// <param name="IsArmed">Whether the replica leads, and <see cref="Duty.OnLeading"/> was called in this term.</param>
internal readonly record struct AppliedEntry(
    GroupReplica Replica, RaftCore Core, EntryKind Kind, ApplyOutput Output, bool IsArmed);

/// <summary>Background work of a node, with its own state. A duty overrides the events that it needs. It is also an
/// <see cref="IWaiterOwner"/> if it waits for commands or reads.</summary>
/// <remarks>To add a duty, derive from this class and add it to the list in the constructor of NodeCore.</remarks>
internal abstract class Duty
{
    /// <summary>False while the duty has work without a deadline, and so needs a turn every second.</summary>
    public virtual bool MayRest => true;

    /// <summary>Whether the node must run a turn without sleeping first.</summary>
    public virtual bool HasWork(MonoMs now) => false;

    /// <summary>When the duty needs a turn if no input arrives earlier.</summary>
    public virtual MonoMs NextDeadline(MonoMs now) => MonoMs.Never;

    /// <summary>Called in each turn before the engine runs, so its commands are proposed in the same turn.</summary>
    public virtual void Advance(MonoMs now, NodeOutput output)
    {
    }

    /// <summary>Called in each turn after the engine has run.</summary>
    public virtual void OnEngineAdvanced(EngineOutput output, MonoMs now)
    {
    }

    /// <summary>Called when a replica was opened, created, or replaced from a snapshot.</summary>
    public virtual void OnOpened(GroupReplica replica)
    {
    }

    /// <summary>Called for each entry that any replica applies, before the entry's waiters get their results.</summary>
    public virtual void OnApplied(in AppliedEntry applied, MonoMs now)
    {
    }

    /// <summary>Called when a replica leads and has applied the first entry of its term. If it led in an earlier term,
    /// <see cref="OnLeadingEnded"/> may not have been called in between.</summary>
    public virtual void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
    }

    /// <summary>Called when a replica stops leading. Also called when it is closed, replaced or found damaged, even if
    /// it did not lead.</summary>
    public virtual void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output)
    {
    }

    /// <summary>Handles another node's message.</summary>
    /// <returns>Null if its kind is not for this duty; otherwise None, or the reason why it was dropped.</returns>
    public virtual ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output) => null;
}
