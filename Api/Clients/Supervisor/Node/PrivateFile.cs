using TimeMachine.Storage.Files;

namespace TimeMachine.Local;

/// <summary>Writes a file that only its owner can read. It appears under its name only when it is complete.</summary>
internal sealed class PrivateFile : IDisposable
{
    private readonly string _path;
    private readonly string _partial;

    public PrivateFile(string path)
    {
        // The file is new and has a unique name: an existing one could be readable by others, or belong to another run.
        (_path, _partial) = (path, $"{path}.{Path.GetRandomFileName()}.partial");
        Stream = new FileStream(_partial, OptionsFor(FileMode.CreateNew));
    }

    public Stream Stream { get; }

    public static FileStreamOptions OptionsFor(FileMode mode)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.ReadWrite,

            // Each write reports an error of the disk. A later flush would hide it.
            Options = FileOptions.WriteThrough,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return options;
    }

    public void Commit()
    {
        Stream.Dispose();
        HeldFiles.Retry(() => File.Move(_partial, _path, overwrite: true));
    }

    public void Dispose()
    {
        try
        {
            Stream.Dispose();
        }
        finally
        {
            HeldFiles.Retry(() => File.Delete(_partial));
        }
    }
}
