namespace TimeMachine.Storage.Files;

/// <summary>Another process holds the lock on the directory.</summary>
public sealed class DirectoryInUseException : IOException
{
    /// <inheritdoc cref="DirectoryInUseException"/>
    public DirectoryInUseException()
    {
    }

    /// <inheritdoc cref="DirectoryInUseException"/>
    public DirectoryInUseException(string message)
        : base(message)
    {
    }

    /// <inheritdoc cref="DirectoryInUseException"/>
    public DirectoryInUseException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
