using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.Files;

/// <summary>The disk is full. This is not fatal: the caller tries again later.</summary>
public sealed class StorageFullException : DiskFullException
{
    /// <inheritdoc cref="StorageFullException"/>
    public StorageFullException()
    {
    }

    /// <inheritdoc cref="StorageFullException"/>
    public StorageFullException(string message)
        : base(message)
    {
    }

    /// <inheritdoc cref="StorageFullException"/>
    public StorageFullException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
