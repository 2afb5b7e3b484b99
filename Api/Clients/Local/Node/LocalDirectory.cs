using System.Buffers.Text;
using System.Formats.Tar;
using System.Security.AccessControl;
using System.Security.Cryptography;
using System.Security.Principal;

namespace TimeMachine.Local;

/// <summary>The directory of a local node. The process that holds its lock runs the node, and publishes the node's
/// address for other processes.</summary>
/// <remarks>Format: docs/formats/local-directory.md. Each method may throw <see cref="IOException"/> and
/// <see cref="UnauthorizedAccessException"/>.</remarks>
internal sealed class LocalDirectory(string path)
{
    private const string LockName = "lock";
    private const string KeyHeader = "Authorization: Bearer ";
    private const int FreeMibMin = 64;
    private const int KeyBytes = 32;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The errors of a locked file on Linux, macOS and Windows.</summary>
    private static readonly int[] LockedErrors = [11, 35, unchecked((int)0x80070020)];

    public string FullPath => path;

    public string KeyFile => PathOf("key");

    /// <summary>Whether a node has been started on the directory.</summary>
    public bool IsUsed => ListNames().Contains(NodeFolder.FirstNode);

    private string AddressFile => PathOf("address");

    private string SettingsFile => PathOf("settings");

    private string LastAddressFile => PathOf("address.last");

    /// <summary>Creates the directory, and hides it from other users.</summary>
    public void Create()
    {
        var names = ListNames();
        if (names.Contains("node2"))
        {
            throw new IOException("It belongs to a cluster of several nodes. Name another directory.");
        }

        var isOurs = names.Contains(LockName) || names.Contains(NodeFolder.FirstNode);
        if (!isOurs && names.Find(IsForeign) is { } foreign)
        {
            throw new IOException(
                $"It contains other files, such as '{foreign}'. Name a new directory, for example one inside it.");
        }

        RestrictToOwner(Directory.CreateDirectory(path));
    }

    /// <summary>Takes the lock, which the system releases when this process ends.</summary>
    /// <returns>Null if another process has it.</returns>
    public IDisposable? TryLock() => TryLock(PathOf(LockName));

    /// <summary>Locks a file, which is created if necessary.</summary>
    /// <returns>Null if it is locked already.</returns>
    public static IDisposable? TryLock(string file)
    {
        var options = PrivateFile.OptionsFor(FileMode.OpenOrCreate);
        options.Share = FileShare.None;
        try
        {
            return new FileStream(file, options);
        }
        catch (IOException error) when (LockedErrors.Contains(error.HResult))
        {
            return null;
        }
    }

    /// <summary>Writes the files that are missing, and returns the API key. It needs the lock.</summary>
    public string Prepare()
    {
        NodeFolder.EnsureFile(PathOf(".gitignore"), "*\n");
        NodeFolder.EnsureEncryptionKey(path);
        var key = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(KeyBytes));
        NodeFolder.EnsureFile(KeyFile, $"{KeyHeader}{key}\n");
        return ReadKey();
    }

    /// <summary>Refuses to let root run the node of another user, who could not open the files that it creates.
    /// </summary>
    public void CheckOwner()
    {
        if (OperatingSystem.IsWindows() || !Environment.IsPrivilegedProcess)
        {
            return;
        }

        // .NET reveals the owner of a file only in the entry of an archive.
        using var archive = new MemoryStream();
        using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            writer.WriteEntry(PathOf(NodeFolder.FirstNode), NodeFolder.FirstNode);
        }

        archive.Position = 0;
        using var reader = new TarReader(archive);
        if (reader.GetNextEntry()!.Uid is not 0 and var owner)
        {
            throw new IOException($"It belongs to the user {owner}. Run this program as that user, not as root.");
        }
    }

    /// <summary>Returns the application's settings with which the node has last run.</summary>
    public Dictionary<string, string> ReadSettings()
    {
        var lines = ListNames().Contains(Path.GetFileName(SettingsFile)) ? File.ReadAllLines(SettingsFile) : [];
        var settings = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var line in lines)
        {
            if (line.Split('=') is not [var name, var value] || LocalSettings.IsFixed(Uri.UnescapeDataString(name)))
            {
                throw new IOException($"'{SettingsFile}' is damaged. The application writes it again at its start.");
            }

            settings[Uri.UnescapeDataString(name)] = Uri.UnescapeDataString(value);
        }

        return settings;
    }

    public void WriteSettings(IReadOnlyDictionary<string, string> settings)
    {
        var lines = settings.Select(static one => $"{Uri.EscapeDataString(one.Key)}={Uri.EscapeDataString(one.Value)}");
        NodeFolder.WriteFile(SettingsFile, string.Join('\n', lines));
    }

    /// <summary>Returns a sentence if the disk is nearly full, or else an empty text. SQLite reports a full disk only
    /// as an error of I/O.</summary>
    public string DescribeShortage()
    {
        try
        {
            var freeMib = new DriveInfo(path).AvailableFreeSpace >> 20;
            return freeMib < FreeMibMin
                ? $"The disk is full: {freeMib} MiB are free, and the node needs {FreeMibMin} MiB. "
                : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The caller reports the error that has led to this check.
            return "";
        }
    }

    public void Publish(string url) => NodeFolder.WriteFile(AddressFile, url + "\n");

    /// <summary>Makes sure that no process sends the key to a port that the node has given up.</summary>
    public void Withdraw()
    {
        if (File.Exists(AddressFile))
        {
            File.Move(AddressFile, LastAddressFile, overwrite: true);
        }
    }

    /// <summary>Returns the node of the process that has the lock; null if it has published none.</summary>
    public NodeAccess? ReadPublished() =>
        ReadPort(AddressFile) is { } port ? new NodeAccess(UrlOf(port), ReadKey()) : null;

    public int? ReadLastPort() => ReadPort(LastAddressFile);

    public static string UrlOf(int port) => FormattableString.Invariant($"http://{NodeFolder.Loopback}:{port}");

    /// <summary>A new volume may have hidden files, and <c>lost+found</c>.</summary>
    private static bool IsForeign(string name) => !name.StartsWith('.') && name != "lost+found";

    private static int? ReadPort(string file)
    {
        try
        {
            return Uri.TryCreate(File.ReadAllText(file).Trim(), UriKind.Absolute, out var url) && url.Port > 0
                ? url.Port
                : null;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Only the owner of a directory may change its mode, and a volume may belong to root. The files in it
    /// are private in any case.</summary>
    /// <returns>False if the directory stays as it is.</returns>
    private static bool RestrictToOwner(DirectoryInfo directory)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                using var user = WindowsIdentity.GetCurrent();
                var security = new DirectorySecurity();
                security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
                security.AddAccessRule(new FileSystemAccessRule(
                    user.User!,
                    FileSystemRights.FullControl,
                    InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit,
                    PropagationFlags.None,
                    AccessControlType.Allow));
                directory.SetAccessControl(security);
            }
            else if ((directory.UnixFileMode & ~OwnerOnly) != 0)
            {
                directory.UnixFileMode &= OwnerOnly;
            }

            return true;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string ReadKey()
    {
        var key = File.ReadAllText(KeyFile).Trim().Split(' ')[^1];
        return key.Length >= 16 && key.All(static character => character is > ' ' and <= '~')
            ? key
            : throw new IOException($"'{KeyFile}' is damaged. Delete this file, and the node gets a new API key.");
    }

    private List<string> ListNames()
    {
        if (File.Exists(path))
        {
            throw new IOException("It is a file. Name a directory.");
        }

        try
        {
            return [.. new DirectoryInfo(path).EnumerateFileSystemInfos().Select(static entry => entry.Name)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private string PathOf(string name) => Path.Combine(path, name);
}
