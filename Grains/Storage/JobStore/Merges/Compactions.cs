using System.Runtime.ExceptionServices;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Runs the compactions of one tree: short ones with the checkpoint, and long ones later. Its methods run in a
/// turn of <see cref="MergeTurns"/>.</summary>
internal sealed class Compactions(DiskLevels levels, StoreResources shared)
{
    /// <summary>Above this many segments, a checkpoint fails if the disk is too full for a compaction.</summary>
    private const int FullDiskSegmentsMax = 16;

    /// <summary>From this many segments, a long compaction is no longer throttled.</summary>
    private const int UrgentSegments = 16;

    private const int BehindSegments = 32;

    /// <summary>At this count, checkpoints wait for the long compaction, or run it themselves.</summary>
    private const int SegmentsMax = 64;

    private PurgeFilter _floors;
    private PurgeFilter _erasedFloors;
    private bool _isMostlyGarbage;
    private bool _isDiskFull;
    private bool _isUrgent;
    private volatile bool _isQueued;
    private volatile bool _isErasing;
    private Exception? _failure;

    /// <summary>Whether a checkpoint may add a segment during a compaction, or must wait for its end.</summary>
    public bool MayInterrupt => levels.Segments.Length < SegmentsMax;

    /// <summary>Whether segments pile up behind a long compaction. Any thread may ask.</summary>
    public bool IsBehind => (_isQueued || _isErasing) && levels.Segments.Length >= BehindSegments;

    /// <summary>Throws the error of the last long compaction, once.</summary>
    public void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            _failure = null;
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    /// <summary>Called when a checkpoint with these floors is durable.</summary>
    public void OnCheckpoint(PurgeFilter floors, bool isMostlyGarbage)
    {
        _floors = floors;
        if (!levels.Turns.IsPaused)
        {
            _isMostlyGarbage = isMostlyGarbage;
            CompactOrQueue();
        }

        SetUrgent(_isQueued && (isMostlyGarbage || _isDiskFull || levels.Segments.Length >= UrgentSegments));
    }

    /// <summary>Merges all segments into one. <paramref name="closeTop"/> must flush with the floors that it gets.
    /// </summary>
    /// <remarks>A single segment hides no rows. But it may hold rows below the floors, because the installation of a
    /// snapshot merges without floors.</remarks>
    public void Erase(PurgeFilter floors, Action<PurgeFilter> closeTop)
    {
        if (floors == default)
        {
            floors = _floors;
        }

        if (levels.Segments.Length == 0 || (levels.Segments.Length == 1 && floors == _erasedFloors))
        {
            levels.DeleteReplaced();
            return;
        }

        _isErasing = true;
        try
        {
            levels.Turns.RunWithoutPause(() => closeTop(floors));
            levels.Compact(floors, levels.Segments.Length);
            _erasedFloors = floors;
        }
        finally
        {
            _isErasing = false;
        }
    }

    private void CompactOrQueue()
    {
        var shortBytes = shared.Limits.ShortMergeBytesMax;
        var isShort = Count(shortBytes) == Count(long.MaxValue);
        var hasTooMany = levels.Segments.Length > (_isDiskFull ? FullDiskSegmentsMax : SegmentsMax);
        if (isShort || hasTooMany || shared.RunLongMerge is not { } runLater)
        {
            Compact(long.MaxValue);
            _isMostlyGarbage = false;
        }
        else if (_isQueued)
        {
            Compact(shortBytes);
        }
        else
        {
            _isQueued = true;
            var pace = new MergePace(shared);
            runLater(() => levels.Turns.Run(() => CompactLong(pace), interrupts: false));
        }
    }

    private void CompactLong(MergePace pace)
    {
        levels.Turns.Pace = pace;
        try
        {
            if (!levels.Turns.IsClosed)
            {
                Compact(long.MaxValue);
            }
        }
        catch (Exception error) when (error
            is StorageFullException or DiskUnavailableException or StoreDamagedException or OperationCanceledException)
        {
            _failure = error;
        }

        levels.Turns.Pace = null;
        _isQueued = false;
        SetUrgent(isUrgent: false);
    }

    private void SetUrgent(bool isUrgent)
    {
        if (isUrgent != _isUrgent)
        {
            _isUrgent = isUrgent;
            shared.CountUrgentMerges(isUrgent ? 1 : -1);
        }
    }

    private int Count(long bytesMax) => levels.Plan.Count(_isMostlyGarbage, bytesMax);

    private void Compact(long bytesMax)
    {
        var count = Count(bytesMax);
        while (count > 0 && !TryCompact(count) && levels.IsCommitted)
        {
            count = levels.Plan.CountBelow(count);
        }
    }

    /// <returns>False if the disk is full. The checkpoint is still durable, so the log can free space.</returns>
    private bool TryCompact(int count)
    {
        try
        {
            levels.Compact(_floors, count);
            _isDiskFull = false;
            return true;
        }
        catch (StorageFullException)
        {
            _isDiskFull = true;
            if (levels.Segments.Length > FullDiskSegmentsMax)
            {
                throw;
            }

            return false;
        }
    }
}
