using TimeMachine.Core.Log;

namespace TimeMachine.Storage.RaftLog;

/// <summary>Receives the results of a <see cref="LogWriter"/>, on its threads.</summary>
public interface ILogWriterObserver
{
    /// <summary>Reports that all batches up to this number are durable.</summary>
    public void OnSynced(long batch);

    /// <summary>Reports that a slot is prepared, or that the disk has no room for it.</summary>
    public void OnPrepared(int slot, bool isPrepared);

    /// <summary>Reports a failed write or sync. It is the last report: the process must end.</summary>
    public void OnFailed(Exception error);
}

/// <summary>Writes a node's log on one thread. Batches that arrive during a sync share the next sync (group commit). A
/// second thread prepares slots, because preparing one takes as long as many syncs.</summary>
public sealed class LogWriter : IDisposable
{
    private readonly LogDirectory _directory;
    private readonly ILogWriterObserver _observer;
    private readonly Worker<LogBatch> _writer;
    private readonly Worker<int> _preparer;
    private readonly List<int> _dirtySlots = [];
    private readonly Lock _telling = new();
    private bool _hasFailed;

    /// <summary>Starts the threads. Only this writer may write to <paramref name="directory"/>.</summary>
    public LogWriter(LogDirectory directory, ILogWriterObserver observer)
    {
        ArgumentNullException.ThrowIfNull(observer);
        _directory = directory;
        _observer = observer;
        _writer = new Worker<LogBatch>("raft log writer", WriteAll, Fail);
        _preparer = new Worker<int>("raft log preparer", PrepareAll, Fail);
    }

    private bool HasFailed
    {
        get
        {
            lock (_telling)
            {
                return _hasFailed;
            }
        }
    }

    /// <summary>Queues a batch; <see cref="ILogWriterObserver.OnSynced"/> reports when it is durable.</summary>
    public void Write(LogBatch batch) => _writer.Add(batch);

    /// <summary>Queues the preparation of a slot.</summary>
    public void Prepare(int slot) => _preparer.Add(slot);

    /// <summary>Completes all queued work, then ends the threads.</summary>
    public void Dispose()
    {
        _writer.Dispose();
        _preparer.Dispose();
    }

    private void WriteAll(List<LogBatch> batches)
    {
        _dirtySlots.Clear();
        foreach (var batch in batches)
        {
            foreach (var operation in batch.Operations)
            {
                if (HasFailed)
                {
                    return;
                }

                _directory.Write(operation);
            }

            if (_dirtySlots.Count == 0 || _dirtySlots[^1] != batch.Slot)
            {
                _dirtySlots.Add(batch.Slot);
            }
        }

        // The order matters: a segment is valid only if all segments before it are durable.
        foreach (var slot in _dirtySlots)
        {
            _directory.Sync(slot);
        }

        Tell(() => _observer.OnSynced(batches[^1].Number));
    }

    private void PrepareAll(List<int> slots)
    {
        foreach (var slot in slots)
        {
            if (HasFailed)
            {
                return;
            }

            var isPrepared = _directory.TryPrepare(slot);
            Tell(() => _observer.OnPrepared(slot, isPrepared));
        }
    }

    // After an error on one thread, reports from the other thread are dropped too.
    private void Tell(Action what)
    {
        lock (_telling)
        {
            if (!_hasFailed)
            {
                what();
            }
        }
    }

    private void Fail(Exception error) => Tell(() =>
    {
        _hasFailed = true;
        _observer.OnFailed(error);
    });
}
