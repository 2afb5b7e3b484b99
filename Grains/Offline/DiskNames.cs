using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Offline;

/// <summary>Looks up names on the disk before a node runs. Unlike <see cref="File.Exists"/>, these methods throw an
/// error instead of reporting it as a missing file.</summary>
public static class DiskNames
{
    private static readonly RealFileSystem Disk = RealFileSystem.EndingTheProcess();

    public static bool FileExists(string path) => Disk.FileExists(path);

    /// <summary>Makes the names in a directory durable.</summary>
    /// <exception cref="IOException">The sync failed. The process goes on.</exception>
    public static void Sync(string directory) =>
        new RealFileSystem(static failure => throw new IOException(failure.Message, failure)).SyncDirectory(directory);

    /// <summary>Like <see cref="Sync"/>, but returns false if the file system cannot sync directories.</summary>
    /// <exception cref="IOException">The sync failed. The process goes on.</exception>
    public static bool TrySync(string directory)
    {
        try
        {
            Sync(directory);
            return true;
        }
        catch (IOException error) when (error.InnerException is SyncFailedException { IsUnsupported: true })
        {
            return false;
        }
    }

    /// <inheritdoc cref="IFileSystem.Files"/>
    public static IReadOnlyList<string> Files(string directory) => Disk.Files(directory);

    /// <inheritdoc cref="IFileSystem.Directories"/>
    public static IReadOnlyList<string> Directories(string directory) => Disk.Directories(directory);
}
