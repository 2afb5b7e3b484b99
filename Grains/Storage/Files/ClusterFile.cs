using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Files;

/// <summary>The file in a node's data directory from which the SQL database can be written again.</summary>
/// <remarks>Format: docs/formats/cluster-file.md.</remarks>
public static class ClusterFile
{
    private const string Name = "cluster";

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
