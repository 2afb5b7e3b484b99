namespace TimeMachine.Storage.Files;

/// <summary>The operating system's file system.</summary>
/// <param name="endProcess">Called with the error after a failed sync. In a server it does not return
/// (<see cref="Environment.FailFast(string, Exception)"/>); if it returns, the caller gets the exception.</param>
/// <param name="hasDescriptor">Returns whether another file may be read; null if only the system decides.</param>
public sealed class RealFileSystem(Action<SyncFailedException> endProcess, Func<bool>? hasDescriptor = null)
    : IFileSystem
{
    private const int NoSpaceErrno = 28;
    private const int HandleDiskFullOnWindows = unchecked((int)0x8007_0027);
    private const int DiskFullOnWindows = unchecked((int)0x8007_0070);
    private const int QuotaOnWindows = unchecked((int)0x8007_050F);
    private static readonly int QuotaErrno = OperatingSystem.IsMacOS() ? 69 : 122;

    /// <summary>Creates a file system that ends the process at once if a sync fails, as a server must.</summary>
    public static RealFileSystem EndingTheProcess(Func<bool>? hasDescriptor = null) => new(
        static error => Environment.FailFast("A sync failed, so the disk's state is unknown.", error), hasDescriptor);

    public bool FileExists(string path) => AttributesOf(path) is { } found && !found.HasFlag(FileAttributes.Directory);

    public bool DirectoryExists(string path) => AttributesOf(path) switch
    {
        null => false,
        { } found when found.HasFlag(FileAttributes.Directory) => true,
        _ => throw new IOException($"'{path}' is not a directory, or is a link whose target cannot be reached."),
    };

    public void CreateDirectory(string path) => Run(path, () => Directory.CreateDirectory(path));

    public IStorageFile Open(string path, FileOpening opening)
    {
        // The files that pile up are those of segments, which are read. A log that cannot open a slot ends the node.
        if (opening == FileOpening.Read && hasDescriptor?.Invoke() == false)
        {
            throw new IOException($"Too many open files to open '{path}'. Raise the limit of file descriptors.");
        }

        var mode = opening switch
        {
            FileOpening.Read => FileMode.Open,
            FileOpening.ReadWrite => FileMode.OpenOrCreate,
            FileOpening.Create => FileMode.Create,
            _ => throw new ArgumentOutOfRangeException(nameof(opening), opening, "not a way to open a file"),
        };
        var access = opening == FileOpening.Read ? FileAccess.Read : FileAccess.ReadWrite;
        var share = FileShare.ReadWrite | FileShare.Delete;
        var handle = Run(path, () => File.OpenHandle(path, mode, access, share));
        return new RealFile(path, handle, this);
    }

    public void DeleteFile(string path) => HeldFiles.Retry(() => File.Delete(path));

    public void DeleteDirectory(string path)
    {
        if (DirectoryExists(path))
        {
            HeldFiles.Retry(() => Directory.Delete(path, recursive: true));
        }
    }

    public void Rename(string from, string to) => Run(to, () =>
    {
        if (FileExists(from))
        {
            File.Move(from, to, overwrite: true);
        }
        else
        {
            Directory.Move(from, to);
        }
    });

    public void SyncDirectory(string path)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                WindowsSync.SyncDirectory(path);
            }
            else
            {
                UnixSync.SyncDirectory(path);
            }
        }
        catch (SyncFailedException error)
        {
            endProcess(error);
            throw;
        }
    }

    public IReadOnlyList<string> Files(string directory) =>
        DirectoryExists(directory) ? Sorted(Directory.GetFiles(directory)) : [];

    public IReadOnlyList<string> Directories(string directory) =>
        DirectoryExists(directory) ? Sorted(Directory.GetDirectories(directory)) : [];

    internal static void Run(string path, Action action) =>
        Run(path, () =>
        {
            action();
            return true;
        });

    internal static T Run<T>(string path, Func<T> action)
    {
        try
        {
            return HeldFiles.Retry(action);
        }
        catch (IOException error) when (IsFull(error))
        {
            throw new StorageFullException($"no room for '{path}'", error);
        }
    }

    /// <summary>Returns whether an error of .NET says that a disk or a quota is full.</summary>
    /// <remarks>On Unix, the code of the exception is the plain errno.</remarks>
    public static bool IsFull(IOException error) => error.HResult == QuotaErrno
        || error.HResult is NoSpaceErrno or HandleDiskFullOnWindows or DiskFullOnWindows or QuotaOnWindows;

    internal void Sync(Microsoft.Win32.SafeHandles.SafeFileHandle handle, string path)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                WindowsSync.SyncFile(handle, path);
            }
            else
            {
                UnixSync.SyncFile(handle, path);
            }
        }
        catch (SyncFailedException error)
        {
            endProcess(error);
            throw;
        }
    }

    /// <returns>Null only if the system reports that the name does not exist.</returns>
    /// <remarks>File.Exists and Directory.Exists return false for any error. This property throws instead.</remarks>
    private static FileAttributes? AttributesOf(string path) =>
        new FileInfo(Path.TrimEndingDirectorySeparator(path)).Attributes is var found && (int)found != -1
            ? found
            : null;

    private static string[] Sorted(string[] paths)
    {
        Array.Sort(paths, StringComparer.Ordinal);
        return paths;
    }
}
