using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.JobStore;

/// <summary>A replica's store is damaged.</summary>
public sealed class StoreDamagedException(string message, Exception? inner = null)
    : RowsDamagedException(message, inner);
