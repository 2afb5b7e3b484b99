using TimeMachine.Storage.Files;

namespace TimeMachine.Local;

/// <summary>The directory of a local node. The process that holds its lock runs the node, and publishes the node's
/// address for other processes.</summary>
/// <remarks>Format: docs/formats/local-directory.md. Each method may throw <see cref="IOException"/> and
/// <see cref="UnauthorizedAccessException"/>.</remarks>
internal sealed class LocalDirectory(string path)
{
    private const string LockName = "lock";
    private const int FreeMibMin = 64;

    /// <summary>The errors of a locked file on Linux, macOS and Windows.</summary>
    private static readonly int[] LockedErrors = [11, 35, unchecked((int)0x80070020)];

    public string FullPath => path;

    public string LockFile => PathOf(LockName);

    public string KeyFile => PathOf("key");

    /// <summary>Whether a node has been started on the directory.</summary>
    public bool IsUsed => ListNames().Contains(NodeFolder.FirstNode);

    public string ReservationFile => PathOf("reservation");

    /// <summary>Whether a <see cref="DirectoryReservation"/> has the directory or waits for it.</summary>
    public bool IsReserved => IsLocked(ReservationFile);

    /// <summary>Whether any process holds the lock.</summary>
    public bool HasHolder => IsLocked(LockFile);

    private string AddressFile => PathOf("address");

    private string LastAddressFile => PathOf("address.last");

    /// <summary>Creates the directory, and hides it from other users.</summary>
    public void Create()
    {
        var names = ListNames();
        RefuseCluster(names);
        var isOurs = names.Contains(LockName) || names.Contains(NodeFolder.FirstNode);
        if (!isOurs && names.Find(IsForeign) is { } foreign)
        {
            throw new IOException(
                $"It contains other files, such as '{foreign}'. Name a new directory, for example one inside it.");
        }

        DirectoryRights.TryRestrict(Directory.CreateDirectory(path), isNew: !isOurs);
    }

    /// <summary>Refuses a directory that is not a local node's. It changes nothing.</summary>
    public void CheckUsed()
    {
        RefuseCluster(ListNames());
        if (!IsUsed)
        {
            throw new IOException($"No node has run in this directory. Check the path '{FullPath}'.");
        }
    }

    /// <summary>Takes the lock, which the system releases when this process ends.</summary>
    /// <returns>Null if another process has it, or has reserved the directory.</returns>
    public IDisposable? TryLock() => IsReserved ? null : TryLockReserved();

    /// <summary>Takes the lock for the process that has reserved the directory.</summary>
    public IDisposable? TryLockReserved() => TryLock(LockFile);

    public IDisposable? TryReserve() => TryLock(ReservationFile, FileOptions.DeleteOnClose);

    /// <summary>Locks a file, which is created if necessary.</summary>
    /// <returns>Null if it is locked already.</returns>
    public static IDisposable? TryLock(string file, FileOptions more = FileOptions.None)
    {
        var options = PrivateFile.OptionsFor(FileMode.OpenOrCreate);
        options.Share = FileShare.None;
        options.Options |= more;
        try
        {
            return new FileStream(file, options);
        }
        catch (IOException error) when (LockedErrors.Contains(error.HResult))
        {
            return null;
        }
    }

    /// <summary>Returns null if the file does not exist.</summary>
    public static string? ReadText(string file)
    {
        try
        {
            // On Windows, a reader must not keep the holder of the lock from replacing the file.
            using var reader = new StreamReader(
                new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            return reader.ReadToEnd();
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Writes the files that are missing or damaged, and returns the API key. It needs the lock.</summary>
    public string Prepare(Action<string> warn)
    {
        NodeFolder.EnsureFile(PathOf(".gitignore"), "*\n");
        return new KeyFiles(this).Prepare(warn);
    }

    /// <summary>Returns a sentence if the disk is nearly full, or else an empty text.</summary>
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

    /// <summary>A node that has kept its port is published even on a full disk, where <c>tm</c> must reach it.
    /// </summary>
    public void Publish(string url)
    {
        if (ReadText(LastAddressFile) == url + "\n")
        {
            HeldFiles.Retry(() => File.Move(LastAddressFile, AddressFile, overwrite: true));
        }
        else
        {
            NodeFolder.WriteFile(AddressFile, url + "\n");
        }
    }

    /// <summary>Makes sure that no process sends the key to a port that the node has given up.</summary>
    public void Withdraw()
    {
        if (File.Exists(AddressFile))
        {
            HeldFiles.Retry(() => File.Move(AddressFile, LastAddressFile, overwrite: true));
        }
    }

    /// <summary>Returns the node of the process that has the lock; null if it has published none.</summary>
    public NodeAccess? ReadPublished()
    {
        if (ReadPublishedPort() is not { } port || new KeyFiles(this).ReadApiKey() is not { } key)
        {
            return null;
        }

        var connector = new NodeConnector(this);
        return new NodeAccess(UrlOf(port), key) { Connect = token => connector.ConnectToSharedAsync(key, token) };
    }

    /// <summary>Returns whether other processes can no longer find a published node, because the lock, the address or
    /// the key was deleted or changed.</summary>
    public bool HasLost(NodeAccess node)
    {
        try
        {
            var isFound = File.Exists(LockFile)
                && ReadPublished() is { } published && published.Url == node.Url && published.Key == node.Key;

            // A new node would not find the jobs of a directory that was moved or deleted.
            return !isFound && IsUsed;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The error proves nothing about the files. The process may be short of descriptors.
            return false;
        }
    }

    public int? ReadPublishedPort() => ReadPort(AddressFile);

    public int? ReadLastPort() => ReadPort(LastAddressFile);

    public static string UrlOf(int port) => FormattableString.Invariant($"http://{NodeFolder.Loopback}:{port}");

    /// <summary>A new volume may have hidden files, and <c>lost+found</c>.</summary>
    private static bool IsForeign(string name) => !name.StartsWith('.') && name != "lost+found";

    /// <summary>Tests with a shared lock, so that two processes that test at once do not see each other.</summary>
    private static bool IsLocked(string file)
    {
        try
        {
            if (File.Exists(file))
            {
                File.OpenHandle(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete).Dispose();
            }

            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // After any other error, the file has just been created or deleted. The caller tests again soon.
            return LockedErrors.Contains(error.HResult);
        }
    }

    private static int? ReadPort(string file) =>
        ReadText(file)?.Trim() is { } text && Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url.Port > 0 && text == UrlOf(url.Port)
            ? url.Port
            : null;

    private static void RefuseCluster(List<string> names)
    {
        if (names.Contains("node2"))
        {
            throw new IOException("It belongs to a cluster of several nodes. Name another directory.");
        }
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
