namespace TimeMachine.Core.Replication;

/// <summary>A replica's rows cannot be trusted. They are discarded and the replica is rebuilt from its log or its
/// peers. If it may be the only copy, it is stopped and its files stay unchanged.</summary>
public class RowsDamagedException(string message, Exception? inner = null) : Exception(message, inner);
