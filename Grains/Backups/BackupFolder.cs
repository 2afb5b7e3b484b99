using TimeMachine.Grains.Offline;

namespace TimeMachine.Grains.Backups;

/// <summary>Creates a node's directory for backups, unless its disk may not be mounted.</summary>
internal static class BackupFolder
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Notes the directory in the data directory, so that the node notices if it disappears.</summary>
    /// <exception cref="IOException">The directory has existed before, or its parent is missing.</exception>
    public static void Ensure(string folder, string dataDirectory)
    {
        var note = Path.Combine(dataDirectory, "backup-directory");
        var hasExisted = File.Exists(note) && File.ReadAllText(note) == folder;
        if (!Directory.Exists(folder))
        {
            if (hasExisted)
            {
                throw new IOException($"'{folder}' has disappeared. Mount its disk, or create the directory again.");
            }

            Create(folder);
        }

        if (!hasExisted)
        {
            File.WriteAllText(note, folder);
        }
    }

    /// <summary>Resolves the links in a path, so that it stays the same if each deployment has its own link to it.
    /// </summary>
    public static string WithoutLinks(string path)
    {
        var directory = new DirectoryInfo(path);
        if (directory.Parent is not { } parent)
        {
            return directory.FullName;
        }

        var resolved = new DirectoryInfo(Path.Combine(WithoutLinks(parent.FullName), directory.Name));
        return resolved.LinkTarget is null
            ? resolved.FullName
            : WithoutLinks(resolved.ResolveLinkTarget(returnFinalTarget: true)!.FullName);
    }

    private static void Create(string folder)
    {
        if (Path.GetDirectoryName(folder) is not { } parent || !Directory.Exists(parent))
        {
            throw new IOException($"'{folder}' and its parent do not exist. Mount the disk, or create the directory.");
        }

        _ = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(folder)
            : Directory.CreateDirectory(folder, OwnerOnly);
        DiskNames.Sync(parent);
    }
}
