namespace TimeMachine.Storage.Files;

/// <summary>
/// A sync failed. The system may have dropped the unwritten pages, so a second sync could report success although data
/// is lost. The process must end and recover from the disk.
/// </summary>
public sealed class SyncFailedException(string message, Exception? inner = null) : IOException(message, inner)
{
    /// <summary>Whether the file system has no such sync, as some network shares have none for directories. Nothing
    /// was dropped then, and nothing became durable.</summary>
    public bool IsUnsupported { get; init; }
}
