using System.Collections.Concurrent;
using System.Security.Cryptography;
using TimeMachine.Storage.Files;

namespace TimeMachine.Local;

/// <summary>A locked file that shows a local node whether this process runs, stands still or has ended. Its time of
/// modification advances by a second for each second in which the process runs. Thread-safe.</summary>
/// <remarks>Format: docs/formats/local-directory.md.</remarks>
/// <param name="directory">The node's directory.</param>
/// <param name="time">The clock of the steps.</param>
/// <param name="onFailure">Gets the reason why the file cannot be used.</param>
internal sealed class ProcessFile(LocalDirectory directory, TimeProvider time, Action<string> onFailure) : IDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>A worker renews its leases at least every 5 s. A process that has run for twice as long without a
    /// request holds no lease, and advances its file's time in steps of this length.</summary>
    private static readonly TimeSpan IdleStep = TimeSpan.FromSeconds(10);

    /// <summary>Keeps the files that could not be deleted locked until the process ends.</summary>
    private static readonly ConcurrentBag<FileStream> Undeleted = [];

    private readonly Lock _gate = new();
    private readonly string _name = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)))
        .ToString(CultureInfo.InvariantCulture);

    private FileStream? _file;
    private ITimer? _timer;
    private DateTime _runTime;
    private DateTime _namedAt;
    private TimeSpan _step = Step;
    private bool _isOver;

    private string FullPath => Path.Combine(directory.FullPath, NodeFolder.FirstNode, "workers", _name);

    /// <summary>Returns the file's name for a request, and creates the file at the first call.</summary>
    /// <returns>Null if the file cannot be used. Leases then work as with a cluster.</returns>
    public string? Open()
    {
        lock (_gate)
        {
            if (_file is null && !_isOver)
            {
                Try(Create);
            }

            _namedAt = _runTime;
            UseStep(Step);
            return _isOver ? null : _name;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isOver = true;
            _timer?.Dispose();
            if (_file is { } file)
            {
                _file = null;
                Remove(file);
            }
        }
    }

    private void Create()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(FullPath)!);
        var options = PrivateFile.OptionsFor(FileMode.CreateNew);

        // Windows deletes an open file only with this value. Other systems need None for an exclusive lock.
        options.Share = OperatingSystem.IsWindows() ? FileShare.Delete : FileShare.None;
        _file = new FileStream(FullPath, options);
        using var second = LocalDirectory.TryLock(FullPath);
        if (second is not null)
        {
            throw new IOException("This process or the file system does not lock files.");
        }

        _runTime = File.GetLastWriteTimeUtc(_file.SafeFileHandle);
        using (ExecutionContext.SuppressFlow())
        {
            _timer = time.CreateTimer(_ => Advance(), state: null, Step, Step);
        }
    }

    private void Advance()
    {
        lock (_gate)
        {
            if (_file is { } file)
            {
                _runTime += _step;
                UseStep(_runTime - _namedAt >= IdleStep ? IdleStep : Step);
                Try(() => File.SetLastWriteTimeUtc(file.SafeFileHandle, _runTime));
            }
        }
    }

    private void UseStep(TimeSpan step)
    {
        if (step != _step && !_isOver)
        {
            _step = step;
            _timer?.Change(step, step);
        }
    }

    /// <summary>A file without its lock would say that this process has ended, but a handler may still be running.
    /// </summary>
    private void Remove(FileStream file)
    {
        try
        {
            HeldFiles.Retry(() => File.Delete(FullPath));
            file.Dispose();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Undeleted.Add(file);
            onFailure(error.Message);
        }
    }

    private void Try(Action step)
    {
        try
        {
            step();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            onFailure(error.Message);
            Dispose();
        }
    }
}
