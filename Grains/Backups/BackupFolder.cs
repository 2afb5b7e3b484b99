using TimeMachine.Grains.Offline;

namespace TimeMachine.Grains.Backups;

/// <summary>Notices that the disk of a directory for backups is not mounted.</summary>
/// <remarks>A mount point exists without its disk too. So the writer keeps a note on another disk. A directory that it
/// has used must still have a lock file, and must not lie on a file system above the noted one. Before the first note,
/// only the table of planned mounts can show a missing disk. Each method may throw <see cref="IOException"/> and
/// <see cref="UnauthorizedAccessException"/>. Format: docs/formats/backup.md.</remarks>
/// <param name="folder">The full path of the directory.</param>
/// <param name="note">The path of the note.</param>
public sealed class BackupFolder(string folder, string note)
{
    /// <summary>With a file of this name, the operator says that the directory was replaced on purpose.</summary>
    private const string Consent = "new-disk";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The file that lists the disks which the system is to mount. It need not exist.</summary>
    public string MountTable { get; init; } = "/etc/fstab";

    /// <summary>Creates the directory if it was never used, or if a disk has been mounted over the one that was used.
    /// Otherwise it checks that the directory is the same.</summary>
    public void Ensure()
    {
        var noted = ReadNote();
        var notedMountPoint = noted.ElementAtOrDefault(1) ?? "";
        var isNew = noted.FirstOrDefault() != folder
            || (notedMountPoint != "" && IsAbove(notedMountPoint, FindMountPoint()));
        var problem = isNew ? FindUnmountedDisk() : FindProblem(notedMountPoint);
        if (problem is not null && !File.Exists(Path.Combine(folder, Consent)))
        {
            throw new IOException(
                $"'{folder}' {problem}. Mount its disk. If you have replaced the directory on purpose, create an "
                + $"empty file '{Consent}' in it.");
        }

        CreateIfMissing();
    }

    /// <summary>Notes the directory. Call it once the directory has a lock file.</summary>
    public void Remember()
    {
        string[] lines = [folder, FindMountPoint()];
        if (!ReadNote().SequenceEqual(lines))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(note)!);
            File.WriteAllLines(note, lines);
        }

        if (File.Exists(Path.Combine(folder, Consent)))
        {
            File.Delete(Path.Combine(folder, Consent));
        }
    }

    /// <summary>Resolves the links in a path, so that it stays the same if each deployment has its own link to it.
    /// </summary>
    internal static string WithoutLinks(string path)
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

    private static bool IsAbove(string mountPoint, string other) =>
        mountPoint != other && other.StartsWith(mountPoint, StringComparison.Ordinal);

    private static string WithSeparator(string path) =>
        Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;

    /// <summary>Linux escapes these characters in its lists of mounts, and .NET does not undo that.</summary>
    private static string Unescape(string mountPoint) => mountPoint
        .Replace(@"\040", " ", StringComparison.Ordinal)
        .Replace(@"\011", "\t", StringComparison.Ordinal)
        .Replace(@"\012", "\n", StringComparison.Ordinal)
        .Replace(@"\134", @"\", StringComparison.Ordinal);

    private string[] ReadNote() => File.Exists(note) ? File.ReadAllLines(note) : [];

    private string? FindProblem(string notedMountPoint)
    {
        if (!Directory.Exists(folder))
        {
            return "has disappeared";
        }

        return IsAbove(FindMountPoint(), notedMountPoint) || !Directory.EnumerateFiles(folder, ".*.lock").Any()
            ? "is not the directory that had the earlier backups"
            : null;
    }

    private string? FindUnmountedDisk() => IsAbove(FindMountPoint(), NearestOf(ReadPlannedMountPoints()))
        ? $"is on a disk that {MountTable} lists, and that is not mounted"
        : null;

    private List<string> ReadPlannedMountPoints()
    {
        try
        {
            return
            [
                .. from line in File.Exists(MountTable) ? File.ReadLines(MountTable) : []
                   let fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                   where fields is [[not '#', ..], _, ..]
                   select ResolveIfOnPath(Unescape(fields[1])),
            ];
        }
        catch (UnauthorizedAccessException)
        {
            // A sandbox may hide the table, and the backup must still be made.
            return [];
        }
    }

    /// <summary>A disk is mounted at the target of a link. Other disks are not touched, because a share can hang.
    /// </summary>
    private string ResolveIfOnPath(string mountPoint) =>
        WithSeparator(folder).StartsWith(WithSeparator(mountPoint), StringComparison.Ordinal)
            ? WithoutLinks(mountPoint)
            : mountPoint;

    private string FindMountPoint() => NearestOf(Directory.GetLogicalDrives().Select(Unescape));

    /// <summary>Returns the mount point that holds the directory, with a final separator; empty if there is none, as
    /// for a share that has no drive letter.</summary>
    private string NearestOf(IEnumerable<string> mountPoints)
    {
        var path = WithSeparator(WithoutLinks(folder));
        return mountPoints.Select(WithSeparator)
            .Where(point => path.StartsWith(point, StringComparison.Ordinal)).MaxBy(static point => point.Length) ?? "";
    }

    private void CreateIfMissing()
    {
        if (Directory.Exists(folder))
        {
            return;
        }

        if (Path.GetDirectoryName(folder) is not { } parent || !Directory.Exists(parent))
        {
            throw new IOException($"'{folder}' and its parent do not exist. Mount the disk, or create the directory.");
        }

        _ = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(folder)
            : Directory.CreateDirectory(folder, OwnerOnly);
        DiskNames.TrySync(parent);
    }
}
