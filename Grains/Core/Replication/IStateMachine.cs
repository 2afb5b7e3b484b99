using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Replication;

/// <summary>The replicated state of a group. Applies committed entries in order, deterministically.</summary>
public interface IStateMachine
{
    /// <summary>The last applied entry.</summary>
    public LogIndex Applied { get; }

    /// <summary>An order-independent hash of the logical state, equal on all replicas at the same index.</summary>
    public UInt128 ContentHash { get; }

    /// <summary>Applies the entry after <see cref="Applied"/>, and adds its responses and effects to
    /// <paramref name="output"/>. Only entries with commands change the state.</summary>
    /// <exception cref="InvariantViolationException">The index is not the next, or the payload is
    /// malformed.</exception>
    public void Apply(LogIndex index, Term term, EntryKind kind, ReadOnlyMemory<byte> payload, ApplyOutput output);

    /// <summary>Writes the in-memory state to the store, so that the rows contain the whole state.</summary>
    public void WriteCheckpoint();
}
