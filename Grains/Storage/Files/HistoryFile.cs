using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Files;

/// <summary>The file in a node's data directory that has the last week of its attempts.</summary>
/// <remarks>Format: docs/formats/history.md.</remarks>
public static class HistoryFile
{
    private const string Name = "history";

    /// <summary>Returns the content; null if the file is missing or damaged.</summary>
    /// <exception cref="InvalidDataException">The file has a newer format.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static byte[]? Read(IFileSystem files, string directory) =>
        CheckedFile.ReadReplaceable(files, Path.Combine(directory, Name));

    /// <summary>Replaces the content atomically and durably.</summary>
    /// <exception cref="StorageFullException">The disk has no room; the previous content remains.</exception>
    public static void Write(IFileSystem files, string directory, ReadOnlySpan<byte> content) =>
        CheckedFile.Replace(files, Path.Combine(directory, Name), content);
}
