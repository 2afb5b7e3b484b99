using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Reads the lock files that the applications of a local node hold. The system releases a lock when its
/// process ends, so a free file is a proof that needs no process id. Thread-safe.</summary>
/// <remarks>Format: docs/formats/local-directory.md.</remarks>
internal sealed partial class WorkerProcessFiles : IWorkerProcesses, IDisposable
{
    /// <summary>Further processes have no reading, so their leases lapse as on any other node.</summary>
    private const int ProcessesMax = 1_024;

    /// <summary>A process for which the node has not asked during so many rounds is no longer read.</summary>
    private const int IdleRoundsMax = 25;

    private static readonly TimeSpan Round = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SweepEvery = TimeSpan.FromMinutes(1);

    /// <summary>The errors of a locked file on Linux, macOS and Windows.</summary>
    private static readonly int[] LockedErrors = [11, 35, unchecked((int)0x80070020)];

    private readonly ConcurrentDictionary<ulong, Watched> _watched = new();
    private readonly Lock _reading = new();
    private readonly string _folder;
    private readonly ILogger _log;
    private readonly ITimer _rounds;
    private readonly ITimer _sweeps;

    /// <summary>The files at the last sweep. A new file is free until its process has locked it, so a
    /// sweep neither opens nor deletes a file that it sees for the first time.</summary>
    private HashSet<ulong> _listed = [];
    private bool _hasRounds;
    private bool _hasWarned;

    public WorkerProcessFiles(string folder, TimeProvider time, ILogger log)
    {
        _folder = folder;
        _log = log;
        _rounds = time.CreateTimer(_ => Run(ReadWatched), state: null, Timeout.InfiniteTimeSpan, Round);
        _sweeps = time.CreateTimer(_ => Run(Sweep), state: null, SweepEvery, SweepEvery);
    }

    public ProcessReading? Read(ulong process)
    {
        if (!_watched.TryGetValue(process, out var watched))
        {
            if (_watched.Count >= ProcessesMax)
            {
                return null;
            }

            watched = _watched.GetOrAdd(process, static _ => new Watched());
            StartRounds();
        }

        return watched.Take();
    }

    /// <summary>Reads a file at once. A missing file proves nothing.</summary>
    public bool HasEnded(ulong process)
    {
        lock (_reading)
        {
            return ReadFile(process) is { HasEnded: true };
        }
    }

    public void Dispose()
    {
        _rounds.Dispose();
        _sweeps.Dispose();
    }

    private void StartRounds()
    {
        if (!Interlocked.Exchange(ref _hasRounds, true))
        {
            _rounds.Change(Round, Round);
        }
    }

    /// <summary>Lets an idle node sleep.</summary>
    private void StopRounds()
    {
        _rounds.Change(Timeout.InfiniteTimeSpan, Round);
        Interlocked.Exchange(ref _hasRounds, false);

        // The node may have asked for a process meanwhile.
        if (!_watched.IsEmpty)
        {
            StartRounds();
        }
    }

    private void Run(Action reading)
    {
        // Two readings at once would see each other's locks.
        if (!_reading.TryEnter(Round))
        {
            return;
        }

        try
        {
            reading();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Warn(error);
        }
        finally
        {
            _reading.Exit();
        }
    }

    private void ReadWatched()
    {
        foreach (var (process, watched) in _watched)
        {
            if (watched.Put(ReadFile(process)) > IdleRoundsMax)
            {
                _watched.TryRemove(process, out _);
            }
        }

        if (_watched.IsEmpty)
        {
            StopRounds();
        }
    }

    private ProcessReading? ReadFile(ulong process)
    {
        var file = new FileInfo(PathOf(process));
        try
        {
            return file.Exists
                ? new ProcessReading(IsFree(file), file.LastWriteTimeUtc.Ticks / TimeSpan.TicksPerMillisecond)
                : null;
        }
        catch (FileNotFoundException)
        {
            // The application has just stopped using the node, and may still be running.
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Warn(error);
            return null;
        }
    }

    /// <summary>An application deletes its file before it releases the lock, so the file must still exist afterwards.
    /// </summary>
    private static bool IsFree(FileInfo file)
    {
        try
        {
            using var held = File.OpenHandle(file.FullName, FileMode.Open, FileAccess.Read, FileShare.None);
            return File.Exists(file.FullName);
        }
        catch (IOException error) when (LockedErrors.Contains(error.HResult))
        {
            return false;
        }
    }

    /// <summary>Deletes the files of ended processes that have no lease.</summary>
    private void Sweep()
    {
        var listed = new HashSet<ulong>();
        foreach (var path in Directory.Exists(_folder) ? Directory.GetFiles(_folder) : [])
        {
            if (ulong.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                listed.Add(number);
            }
        }

        foreach (var process in listed.Intersect(_listed))
        {
            if (!_watched.ContainsKey(process) && ReadFile(process) is { HasEnded: true })
            {
                File.Delete(PathOf(process));
            }
        }

        _listed = listed;
    }

    private string PathOf(ulong process) => Path.Combine(_folder, process.ToString(CultureInfo.InvariantCulture));

    private void Warn(Exception error)
    {
        if (!_hasWarned)
        {
            _hasWarned = true;
            LogUnreadable(_log, _folder, error.Message);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The files in {Folder} cannot be used, so the jobs of a killed application wait for their leases: {Reason}")]
    private static partial void LogUnreadable(ILogger log, string folder, string reason);

    private sealed class Watched
    {
        private readonly Lock _gate = new();
        private ProcessReading? _reading;
        private int _idleRoundCount;

        public ProcessReading? Take()
        {
            lock (_gate)
            {
                _idleRoundCount = 0;
                return _reading;
            }
        }

        /// <returns>The number of rounds since the last reading was taken.</returns>
        public int Put(ProcessReading? reading)
        {
            lock (_gate)
            {
                _reading = reading;
                return ++_idleRoundCount;
            }
        }
    }
}
