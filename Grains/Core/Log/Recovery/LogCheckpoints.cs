namespace TimeMachine.Core.Log;

/// <summary>The last entry that a replica's rows include.</summary>
/// <param name="Index">Its index.</param>
/// <param name="Term">Its term.</param>
/// <param name="Configuration">The encoded configuration as of that entry.</param>
/// <param name="IsOfLog">Whether the entry is known to have been in this log. A snapshot's entry may not be.</param>
public readonly record struct LogCheckpoint(
    LogIndex Index, Term Term, ReadOnlyMemory<byte> Configuration, bool IsOfLog);

/// <summary>Lets recovery find out whether lost records are still needed. Only damaged groups are looked up.</summary>
/// <param name="Find">Returns a replica's durable checkpoint; null if it has none that can be read.</param>
/// <param name="IsOnlyVoter">Returns whether a replica is the only voter of an encoded configuration.</param>
public sealed record LogCheckpoints(
    Func<GroupId, ReplicaId, LogCheckpoint?> Find, Func<ReplicaId, ReadOnlyMemory<byte>, bool> IsOnlyVoter);
