using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Grains.Hosting;

/// <summary>A node's data directory and log directory. Holds the locks of both, and the threads that write the
/// log.</summary>
internal sealed class NodeDisk : INodeDisk, IGrowingDisk, IScrubDisk, IDisposable
{
    public const string StoreDirectory = "store";

    private readonly NodeMachineOptions _options;
    private readonly IFileSystem _files;
    private readonly DirectoryLock _lock;
    private readonly LogDirectory _log;
    private readonly LogWriter _writer;
    private readonly bool _isNewLog;

    /// <summary>Locks and opens the directories. <paramref name="merge"/> runs long compactions.</summary>
    /// <exception cref="DirectoryInUseException">Another process uses one of the directories.</exception>
    public NodeDisk(NodeMachineOptions options, IFileSystem files, ILogWriterObserver observer, Action<Action> merge)
    {
        _options = options;
        _files = files;
        _isNewLog = !files.DirectoryExists(options.LogDirectory);
        _lock = DirectoryLock.Take(options.DataDirectory, options.LogDirectory);
        try
        {
            _log = LogDirectory.Open(files, options.LogDirectory, options.Log.SegmentBytes);
        }
        catch (Exception)
        {
            _lock.Dispose();
            throw;
        }

        _writer = new LogWriter(_log, observer);
        Stores = new StoreResources(options.StoreLimits)
        {
            RunLongMerge = merge,
            OnBuildingIndex = options.OnBuildingIndex,
        };
        Rows = new RowDisk(files, Path.Combine(options.DataDirectory, StoreDirectory), options.JobStore, Stores);
    }

    public StoreResources Stores { get; }

    public RowDisk Rows { get; }

    public bool HasData => LogDirectory.HasSlots(_files, _options.LogDirectory) || Rows.Exists;

    public NodeIdentity? ReadIdentity(out bool exists) =>
        IdentityFile.Read(_files, _options.DataDirectory, out exists);

    public void WriteIdentity(NodeIdentity identity) =>
        IdentityFile.Write(_files, _options.DataDirectory, identity);

    public ILogImages ReadLog() => _log.ReadImages();

    public void SetLogAside() => _log.SetAside();

    public bool TryPrepareNow(int slot) => _log.TryPrepare(slot);

    public void Prepare(int slot) => _writer.Prepare(slot);

    public bool TryResizeLog(int segmentBytes) => _log.TryResize(segmentBytes);

    public void Write(LogBatch batch) => _writer.Write(batch);

    public bool TryRead(in LogLocation location, Span<byte> into) => _log.TryRead(location, into);

    public byte[]? ReadProgress() => ScrubFile.Read(_files, _options.DataDirectory);

    public void WriteProgress(byte[] progress) => ScrubFile.Write(_files, _options.DataDirectory, progress);

    public bool TryReadLog(in LogLocation location, Span<byte> into) => _log.TryReadUncached(location, into);

    public void WipeSlot(int slot) => _log.Wipe(slot);

    /// <summary>Writes all queued batches, then ends the threads.</summary>
    public void EndWriting() => _writer.Dispose();

    /// <summary>Closes the log and releases the locks. Removes a log directory that this start created and did not use,
    /// so that an operator can move the real one back.</summary>
    public void Dispose()
    {
        Stores.Dispose();
        _log.Dispose();
        _lock.Dispose();
        if (_isNewLog && !LogDirectory.HasSlots(_files, _options.LogDirectory))
        {
            _files.DeleteDirectory(_options.LogDirectory);
        }
    }
}
