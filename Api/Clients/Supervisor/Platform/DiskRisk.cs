namespace TimeMachine.Local;

/// <summary>The reason why a directory is no safe place for jobs.</summary>
/// <param name="Place">Where the directory is, such as "on a network share (nfs4)".</param>
/// <param name="IsTemporary">True if its files can vanish. Otherwise, its locks and syncs are unreliable.</param>
internal sealed record DiskRisk(string Place, bool IsTemporary)
{
    /// <summary>The node's setting that accepts the risk.</summary>
    public const string Setting = "Node:AllowUnsafeDisk";

    private const string MountsFile = "/proc/self/mountinfo";

    /// <summary>The limit of Linux. It ends a loop of links.</summary>
    private const int LinksMax = 40;

    /// <summary>Says what can happen to the jobs.</summary>
    public string Danger => IsTemporary
        ? "A deployment or a restart can delete all jobs."
        : "Locks and syncs are unreliable there, so jobs can be lost or damaged.";

    /// <summary>Returns whether the variables of a process without a host say that its files need not last.</summary>
    public static bool IsDevelopment(Func<string, string?> variable) => "Development".Equals(
        variable("DOTNET_ENVIRONMENT") ?? variable("ASPNETCORE_ENVIRONMENT"), StringComparison.OrdinalIgnoreCase);

    /// <summary>Examines a directory, which need not exist yet.</summary>
    /// <returns>Null if no risk is known.</returns>
    public static DiskRisk? Find(string directory)
    {
        try
        {
            return OfHost(Environment.GetEnvironmentVariable) ?? OfRealPath(Resolve(directory));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A sandbox may hide the mounts. If the directory itself cannot be reached, the node reports that.
            return null;
        }
    }

    /// <summary>Returns a message if the backups in a directory would not last. A network share is fine for them.
    /// </summary>
    /// <param name="directory">The directory, which need not exist yet.</param>
    /// <param name="origin">What has named it, such as a setting.</param>
    /// <param name="consent">How to accept the risk, such as "add an option".</param>
    public static string? RefuseBackups(string directory, string origin, string consent) =>
        Find(directory) is { IsTemporary: true } risk
            ? $"The backups in '{Path.GetFullPath(directory)}' ({origin}) are {risk.Place}, so a deployment or a "
                + "restart can delete them. Name a directory on a persistent disk or a network share, or mount one "
                + $"there. Copy the existing backups first. If they need not last, {consent}, or set "
                + "DOTNET_ENVIRONMENT to Development."
            : null;

    /// <summary>Joins two refusals, each of which may be null.</summary>
    public static string? Join(string? first, string? second) =>
        first is null || second is null ? first ?? second : $"{first} {second}";

    /// <summary>No directory of App Service is safe, and on Windows its share looks like a local drive.</summary>
    public static DiskRisk? OfHost(Func<string, string?> variable) =>
        string.IsNullOrEmpty(variable("WEBSITE_INSTANCE_ID"))
            ? null
            : new("on Azure App Service, which has only a network share and temporary disks", IsTemporary: false);

    public static DiskRisk? OfMount(Mount mount) =>
        mount.Root.Contains("/kubernetes.io~empty-dir/", StringComparison.Ordinal)
            ? new("in an emptyDir volume of Kubernetes", IsTemporary: true)
            : OfFileSystem(mount.Type);

    /// <param name="path">An absolute path without links.</param>
    /// <param name="typeOf">Returns the type of a drive such as <c>Z:</c>.</param>
    public static DiskRisk? OfWindowsPath(string path, Func<string, DriveType> typeOf)
    {
        var isDevicePath = path is ['\\', '\\', '?' or '.', '\\', ..];
        var plain = isDevicePath ? path[4..] : path;
        if (plain.StartsWith(isDevicePath ? @"UNC\" : @"\\", StringComparison.OrdinalIgnoreCase))
        {
            return new("on a network share (a UNC path)", IsTemporary: false);
        }

        return (plain is [_, ':', ..] ? typeOf(plain[..2]) : DriveType.Unknown) switch
        {
            DriveType.Network => new("on a network share (a mapped drive)", IsTemporary: false),
            DriveType.Ram => new("in memory (a RAM disk)", IsTemporary: true),
            _ => null,
        };
    }

    private static DiskRisk? OfFileSystem(string type) => type switch
    {
        "overlay" or "aufs" or "fuse.fuse-overlayfs" => new($"in a container's temporary layer ({type})", true),
        "tmpfs" or "ramfs" or "devtmpfs" or "rootfs" => new($"in memory ({type})", true),
        "nfs" or "nfs4" or "cifs" or "smb3" or "smbfs" or "afpfs" or "webdav" or "afs" or "ceph" or "lustre" or "gpfs"
            or "beegfs" => new($"on a network share ({type})", false),
        "9p" or "virtiofs" or "drvfs" or "vboxsf" or "vmhgfs" or "prl_fs" or "fakeowner" =>
            new($"in a folder that a virtual machine shares with its host ({type})", false),

        // Buckets, SSHFS and GlusterFS are mounted in this way. A local disk has the type fuseblk.
        _ when type.Split('.')[0] is "fuse" or "macfuse" => new($"on a FUSE file system ({type})", false),
        _ => null,
    };

    private static DiskRisk? OfRealPath(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return OfWindowsPath(path, static drive => new DriveInfo(drive).DriveType);
        }

        if (OperatingSystem.IsLinux())
        {
            return Mount.Find(path, File.ReadLines(MountsFile)) is { } mount ? OfMount(mount) : null;
        }

        while (!Directory.Exists(path) && Path.GetDirectoryName(path) is { } parent)
        {
            path = parent;
        }

        return OfFileSystem(new DriveInfo(path).DriveFormat);
    }

    /// <summary>Follows the links in all parts of a path.</summary>
    private static string Resolve(string directory)
    {
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        for (var linkCount = 0; linkCount < LinksMax && FollowFirstLink(path) is { } followed; linkCount++)
        {
            path = followed;
        }

        return path;
    }

    /// <returns>Null if no part of the path is a link.</returns>
    private static string? FollowFirstLink(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
        {
            return null;
        }

        if (FollowFirstLink(parent) is { } followed)
        {
            return Path.Join(followed, Path.GetFileName(path));
        }

        return new DirectoryInfo(path).LinkTarget is { } target
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(target, parent))
            : null;
    }
}
