using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Offline;

/// <summary>An empty file in the data directory. It says that a repair has lost jobs, and that the node has not yet
/// taken the last backup from before that loss out of the rotation.</summary>
/// <remarks>Each method may throw <see cref="IOException"/>.</remarks>
public static class RepairMark
{
    private static readonly RealFileSystem Disk = RealFileSystem.EndingTheProcess();

    public static void Leave(string dataDirectory)
    {
        Disk.Open(PathIn(dataDirectory), FileOpening.ReadWrite).Dispose();
        DiskNames.Sync(dataDirectory);
    }

    internal static bool Exists(string dataDirectory) => Disk.FileExists(PathIn(dataDirectory));

    internal static void Remove(string dataDirectory) => Disk.DeleteFile(PathIn(dataDirectory));

    private static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, "repaired");
}
