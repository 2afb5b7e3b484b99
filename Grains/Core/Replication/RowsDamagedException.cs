namespace TimeMachine.Core.Replication;

/// <summary>A replica's rows are provably damaged: a checksum is wrong, a structure is impossible, or a file does not
/// exist. They are set aside, and the replica is rebuilt from its log or its peers. If it may be the only copy, it is
/// stopped and its files stay unchanged.</summary>
public class RowsDamagedException(string message, Exception? inner = null) : Exception(message, inner);
