namespace TimeMachine.Storage.Files;

/// <summary>The operating system's file system.</summary>
/// <param name="endProcess">Called with the error after a failed sync. In a server it does not return
/// (<see cref="Environment.FailFast(string, Exception)"/>); if it returns, the caller gets the exception.</param>
public sealed class RealFileSystem(Action<SyncFailedException> endProcess) : IFileSystem
{
    private const int NoSpaceErrno = 28;
    private const int QuotaErrno = 122;

    /// <summary>Creates a file system that ends the process at once if a sync fails, as a server must.</summary>
    public static RealFileSystem EndingTheProcess() =>
        new(static error => Environment.FailFast("A sync failed, so the disk's state is unknown.", error));

    public bool FileExists(string path) => File.Exists(path);

    public bool DirectoryExists(string path) => Directory.Exists(path);

    public void CreateDirectory(string path) => Run(path, () => Directory.CreateDirectory(path));

    public IStorageFile Open(string path, FileOpening opening)
    {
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

    public void DeleteFile(string path) => File.Delete(path);

    public void DeleteDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    public void Rename(string from, string to) => Run(to, () => File.Move(from, to, overwrite: true));

    public void SyncDirectory(string path)
    {
        try
        {
            NativeSync.SyncDirectory(path);
        }
        catch (SyncFailedException error)
        {
            endProcess(error);
            throw;
        }
    }

    public IReadOnlyList<string> Files(string directory) =>
        Directory.Exists(directory) ? Sorted(Directory.GetFiles(directory)) : [];

    public IReadOnlyList<string> Directories(string directory) =>
        Directory.Exists(directory) ? Sorted(Directory.GetDirectories(directory)) : [];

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
            return action();
        }
        catch (IOException error) when (IsFull(error))
        {
            throw new StorageFullException($"no room for '{path}'", error);
        }
    }

    internal static bool IsFull(IOException error) => (error.HResult & 0xFFFF) is NoSpaceErrno or QuotaErrno;

    internal void Sync(Microsoft.Win32.SafeHandles.SafeFileHandle handle, string path)
    {
        try
        {
            NativeSync.SyncFile(handle, path);
        }
        catch (SyncFailedException error)
        {
            endProcess(error);
            throw;
        }
    }

    private static string[] Sorted(string[] paths)
    {
        Array.Sort(paths, StringComparer.Ordinal);
        return paths;
    }
}
