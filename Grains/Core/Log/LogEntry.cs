namespace TimeMachine.Core.Log;

/// <summary>An entry of a group's Raft log, as stored in the node log. The payload is a slice of the bytes that were
/// read. The log interprets only the kind <see cref="LogFormat.ConfigurationEntryKind"/>.</summary>
public readonly record struct LogEntry(LogIndex Index, Term Term, byte Kind, ReadOnlyMemory<byte> Payload);
