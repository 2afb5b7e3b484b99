namespace TimeMachine.Storage.Files;

/// <summary>Locks a node's directories, because ZoneTree and the log would not notice a second process.</summary>
public sealed class DirectoryLock : IDisposable
{
    private const string Name = "LOCK";
    private const int WouldBlockOnLinux = 11;
    private const int WouldBlockOnMac = 35;
    private const int SharingViolation = unchecked((int)0x80070020);
    private readonly List<FileStream> _files = [];

    private DirectoryLock()
    {
    }

    /// <summary>Locks all the directories, or none. Creates missing ones.</summary>
    /// <exception cref="DirectoryInUseException">Another process has locked one of them.</exception>
    /// <exception cref="StorageFullException">The disk has no room for a lock file.</exception>
    /// <exception cref="IOException">A directory cannot be written, for example on a read-only file system.</exception>
    public static DirectoryLock Take(params ReadOnlySpan<string> directories)
    {
        var taken = new DirectoryLock();
        try
        {
            foreach (var directory in directories)
            {
                taken._files.Add(Lock(directory));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            taken.Dispose();
            throw;
        }

        return taken;
    }

    /// <summary>Releases the locks. The operating system also releases them when the process ends.</summary>
    public void Dispose() => _files.ForEach(static file => file.Dispose());

    private static FileStream Lock(string directory)
    {
        Directory.CreateDirectory(directory);
        var path = Path.Combine(directory, Name);
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException error) when (RealFileSystem.IsFull(error))
        {
            throw new StorageFullException($"no room for '{path}'", error);
        }
        catch (IOException error) when (IsLocked(error))
        {
            throw new DirectoryInUseException($"'{directory}' is in use by another process.", error);
        }
    }

    private static bool IsLocked(IOException error) =>
        error.HResult is WouldBlockOnLinux or WouldBlockOnMac or SharingViolation;
}
