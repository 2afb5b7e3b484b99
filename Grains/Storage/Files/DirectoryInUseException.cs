namespace TimeMachine.Storage.Files;

/// <summary>Another process holds the lock on the directory.</summary>
public sealed class DirectoryInUseException(string message, Exception? inner = null) : IOException(message, inner);
