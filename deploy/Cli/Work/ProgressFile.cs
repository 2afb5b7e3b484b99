namespace TimeMachine.Cli.Work;

/// <summary>The file into which a command writes its progress. It is read while the command runs, and once more when
/// it is disposed of.</summary>
internal sealed class ProgressFile : IAsyncDisposable
{
    /// <summary>More than the longest progress with some white space. The worker checks the exact limit.</summary>
    private const int BytesMax = 4_096;
    private static readonly TimeSpan ReadEvery = TimeSpan.FromMilliseconds(500);

    private readonly PeriodicTimer _timer = new(ReadEvery);
    private readonly PulledJob _job;
    private readonly WorkLog _log;
    private readonly DirectoryInfo? _directory;
    private readonly Task _watching = Task.CompletedTask;
    private string? _reported;
    private string? _invalid;
    private bool _hasWarned;

    public ProgressFile(PulledJob job, WorkLog log)
    {
        _job = job;
        _log = log;
        try
        {
            // Only this user can enter the directory, and the command can replace the file by renaming another.
            _directory = Directory.CreateTempSubdirectory("tm-job-");
            Path = System.IO.Path.Combine(_directory.FullName, "progress");
            _watching = WatchAsync();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.WriteOnce("The progress of jobs is not stored. Set TMPDIR to a writable directory.");
        }
    }

    /// <summary>The null device if there is no temporary directory. Most commands do not need one.</summary>
    public string Path { get; } = OperatingSystem.IsWindows() ? "NUL" : "/dev/null";

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _watching.WaitAsync(CancellationToken.None);
        try
        {
            _directory?.Delete(recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _log.Write($"The file for its progress cannot be deleted. {error.Message}");
        }
    }

    private async Task WatchAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            Report(isLast: false);
        }

        Report(isLast: true);
    }

    private void Report(bool isLast)
    {
        var text = "";
        try
        {
            text = Read();
            if (text.Length > 0 && text != _reported)
            {
                _job.ReportProgress(text);
                _reported = text;
            }
        }
        catch (Exception error) when (error is ArgumentException or IOException or UnauthorizedAccessException)
        {
            // The command may be in the middle of a write, unless the same text was there before.
            if (!_hasWarned && (isLast || text == _invalid))
            {
                _hasWarned = true;
                _log.Write($"$TM_JOB_PROGRESS_FILE is ignored. It must have one JSON value. {error.Message}");
            }

            _invalid = text;
        }
    }

    private string Read()
    {
        // A named pipe has no length either. Opening it would block.
        if (new FileInfo(Path) is not { Exists: true, Length: > 0 })
        {
            return "";
        }

        using var file = File.OpenHandle(Path, share: FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[BytesMax];
        var count = RandomAccess.Read(file, bytes, fileOffset: 0);

        // Windows PowerShell writes a byte order mark, and often UTF-16.
        using var reader = new StreamReader(new MemoryStream(bytes, 0, count), Input.Utf8);
        return count < BytesMax ? reader.ReadToEnd().Trim() : throw new IOException("It is longer than 1,024 bytes.");
    }
}
