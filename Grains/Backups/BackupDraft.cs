using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Backups;

/// <summary>The file of a backup while it is written. Only its owner can read it. It is deleted unless it is
/// committed.</summary>
internal sealed class BackupDraft : IDisposable
{
    private readonly string _path;

    /// <param name="target">The name of the backup if it becomes complete.</param>
    public BackupDraft(string target)
    {
        // The file is new and has a unique name: an existing one could be readable by others, or belong to another run.
        _path = $"{target}.{Path.GetRandomFileName()}.tmp";
        Stream = OpenPrivate(_path, FileMode.CreateNew, FileShare.Read);
    }

    /// <summary>It waits for a scanner that holds a file. A failed sync of the backup disk must not end the node.
    /// </summary>
    public static RealFileSystem Disk { get; } = new(static failure => throw new IOException(failure.Message, failure));

    public Stream Stream { get; }

    /// <summary>Opens a file whose writes are durable, and report any error of the disk.</summary>
    public static FileStream OpenPrivate(string path, FileMode mode, FileShare share)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.ReadWrite,
            Share = share,
            Options = FileOptions.WriteThrough,
            BufferSize = 64 * 1024,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }

    public void Commit(string name)
    {
        Stream.Dispose();
        Disk.Rename(_path, name);
    }

    public void Dispose()
    {
        try
        {
            Stream.Dispose();
        }
        finally
        {
            Disk.DeleteFile(_path);
        }
    }
}
