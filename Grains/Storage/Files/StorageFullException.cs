using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.Files;

/// <summary>The disk is full. This is not fatal: the caller tries again later.</summary>
public sealed class StorageFullException(string message, Exception? inner = null) : DiskFullException(message, inner);
