using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Files;

/// <summary>The file in which a local node keeps what a cluster keeps in its SQL database.</summary>
/// <remarks>Format: docs/formats/local-directory.md.</remarks>
public static class PlanFile
{
    /// <summary>The name of the file in the directory of a local node.</summary>
    public const string Name = "cluster.plan";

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
