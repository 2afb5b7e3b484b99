using Microsoft.Extensions.Logging;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Keeps the node's history of attempts in a file. No job depends on it, so no failure to read or
/// write it stops the node, not even a lack of memory.</summary>
internal sealed partial class HistoryLoop(
    RecentAttempts recent,
    NodeServiceOptions options,
    TimeProvider time,
    ILogger<HistoryLoop> log) : IBackgroundLoop
{
    /// <summary>The pause between two writes is a minute for each started MiB of the file.</summary>
    private const int BytesPerMinute = 1 << 20;

    private readonly Lock _gate = new();

    private readonly ScrubOptions _erasure = options.JobStore.ToScrubOptions();

    /// <summary>When the file last had nothing that had expired.</summary>
    private long _cleanAt = time.GetTimestamp();
    private int _fileBytes;
    private bool _isWritten;
    private bool _isClosed;

    /// <summary>A failed sync is an ordinary error here, because the next write replaces the whole file.</summary>
    public IFileSystem Files { get; init; } = new RealFileSystem(endProcess: static _ => { });

    /// <summary>Everything that was removed longer ago than this has left the file, in ms.</summary>
    public long ErasureAgeMs =>
        _erasure.CopyMs + (long)time.GetElapsedTime(Volatile.Read(ref _cleanAt)).TotalMilliseconds;

    private string Directory => Path.GetFullPath(options.Node.DataDirectory);

    /// <summary>Reads the file. Attempts are missing if the node has run since the stop that wrote it.</summary>
    /// <param name="known">The plan's record of this node, which shows how far its log has got.</param>
    public void Load(PlannedNode known)
    {
        var isWhole = known.Disk == 0;
        try
        {
            if (HistoryFile.Read(Files, Directory) is { } bytes)
            {
                var stored = StoredHistory.Decode(bytes);
                recent.Restore(stored);
                isWhole = stored.FinalBatch >= known.Batch;
            }
        }
        catch (Exception error)
        {
            LogNotRead(error.Message);
        }

        if (!isWhole)
        {
            recent.NoteDeparture();
        }
    }

    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        while (true)
        {
            Step(host.Routes);
            await Task.Delay(TimeSpan.FromMinutes(1 + (_fileBytes / BytesPerMinute)), time, stopping);
        }
    }

    /// <summary>Forgets what has expired, and writes the file if the history has changed.</summary>
    public void Step(RouteTable routes)
    {
        var begunAt = time.GetTimestamp();
        recent.Expire(_erasure.CopyMs, routes);

        // The first write removes the mark of the last stop, so that the next process would notice a crash.
        if (!_isWritten || recent.HasNews)
        {
            Save(finalBatch: null);
        }

        if (_isWritten)
        {
            Volatile.Write(ref _cleanAt, begunAt);
        }
    }

    /// <summary>Writes the file. Only a stop passes the number of the log's last batch.</summary>
    public void Save(long? finalBatch)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = finalBatch is not null;
            _isWritten = false;
            try
            {
                var bytes = (recent.Copy() with { FinalBatch = finalBatch }).Encode();
                _fileBytes = bytes.Length;
                HistoryFile.Write(Files, Directory, bytes);
                _isWritten = true;
            }
            catch (Exception error)
            {
                LogNotWritten(error.Message);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The history of attempts cannot be read, so it begins again: {Reason}")]
    private partial void LogNotRead(string reason);

    [LoggerMessage(LogLevel.Warning, "The history of attempts cannot be written. Jobs are not affected: {Reason}")]
    private partial void LogNotWritten(string reason);
}
