namespace TimeMachine.Core.Raft;

/// <summary>The type of an entry's payload. Numbers are stable.</summary>
public enum EntryKind : byte
{
    /// <summary>No payload. A leader begins its term with such an entry.</summary>
    Empty = 1,

    /// <summary>Commands for the state machine.</summary>
    Commands = 2,

    /// <summary>An encoded <see cref="Raft.Configuration"/>. It takes effect when it is appended.</summary>
    Configuration = 3,
}

/// <summary>An entry of a group's log, in memory.</summary>
public readonly record struct Entry(LogIndex Index, Term Term, EntryKind Kind, ReadOnlyMemory<byte> Payload);

/// <summary>The state that a replica must persist (paper, figure 2).</summary>
/// <param name="Term">The latest term seen.</param>
/// <param name="Vote">The candidate that this replica voted for in that term.</param>
/// <param name="Commit">A hint that may be out of date: entries up to this index are committed.</param>
public readonly record struct HardState(Term Term, ReplicaId Vote, LogIndex Commit);
