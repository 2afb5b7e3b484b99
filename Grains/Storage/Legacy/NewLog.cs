using TimeMachine.Core.Log;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Storage.Legacy;

/// <summary>Writes a new node log into an empty directory, on the calling thread.</summary>
internal sealed class NewLog : IDisposable
{
    private readonly string _path;
    private readonly LogDirectory _directory;
    private readonly NodeLog _log;

    public NewLog(IFileSystem files, string path, LogOptions options, FeatureLevel level)
        : this(files, path, LogRecovery.Recover(WithoutRecycling(options), [], default).Log!) => _log.RaiseLevel(level);

    /// <summary><paramref name="empty"/> must have options from <see cref="WithoutRecycling"/>.</summary>
    public NewLog(IFileSystem files, string path, NodeLog empty)
    {
        _log = empty;
        _path = path;
        _directory = LogDirectory.Open(files, path, empty.Options.SegmentBytes);
    }

    /// <summary>Returns options under which no segment is recycled, because every record is needed. The segments
    /// have their full size, because a record may need it.</summary>
    public static LogOptions WithoutRecycling(LogOptions options) => options with
    {
        SlotsMax = 65_536,
        RetainBytes = long.MaxValue,
        RetainMs = long.MaxValue,
        GrowsWithLoad = false,
    };

    /// <summary>Adds a record. It writes the open batch or allocates a slot first, if the record needs that.</summary>
    /// <exception cref="StorageFullException">The disk has no room.</exception>
    public void Add(Func<NodeLog, LogAppendStatus> append)
    {
        for (var status = append(_log); status != LogAppendStatus.Appended; status = append(_log))
        {
            if (status == LogAppendStatus.TooLarge)
            {
                throw new InvalidDataException("an entry is larger than the setting Log:BatchMib allows");
            }

            if (status == LogAppendStatus.BatchFull)
            {
                Write(_log.Seal(default));
            }
            else
            {
                Allocate();
            }
        }
    }

    /// <summary>Makes all records durable, and returns the epoch of the last segment; 0 without records.</summary>
    public uint Finish()
    {
        Write(_log.Seal(default));

        // Without the marker, later damage in the last batch would look like a torn write.
        _log.TrySealIdleMarker(new MonoMs(_log.Options.IdleMarkerMs), out var marker);
        Write(marker);
        return _log.SyncedEpoch;
    }

    public void Dispose() => _directory.Dispose();

    private void Allocate()
    {
        if (!_log.TryTakeSpare(out var slot) || !_directory.TryPrepare(slot))
        {
            throw new StorageFullException($"no room for the new log in '{_path}'");
        }

        _log.OnPrepared(slot, succeeded: true, default);
    }

    private void Write(LogBatch? batch)
    {
        if (batch is null)
        {
            return;
        }

        foreach (var operation in batch.Operations)
        {
            _directory.Write(operation);
        }

        _directory.Sync(batch.Slot);
        _log.OnSynced(batch.Number, default);
    }
}
