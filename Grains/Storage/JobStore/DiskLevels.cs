using System.Runtime.ExceptionServices;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;
using ZoneTree;
using ZoneTree.Options;
using DiskRows = ZoneTree.Segments.IDiskSegment<System.Memory<byte>, System.Memory<byte>>;

namespace TimeMachine.Storage.JobStore;

/// <summary>
/// Holds the segments of one tree and decides which of them to merge. An old segment is several times larger than
/// all newer ones, so a row is rewritten a few times on each level, not by every checkpoint (ADR 0027).
/// </summary>
/// <remarks>A flush merges the memtables into the top segment, ZoneTree's "disk segment". Once that segment is large
/// enough, it joins ZoneTree's "bottom segments". A compaction merges the newest bottom segments.</remarks>
internal sealed class DiskLevels
{
    /// <summary>A segment is merged with all newer ones once it is at most this many times their size, and the
    /// merge has <see cref="JobStoreOptions.MergeSegmentsMin"/> segments.</summary>
    private const int SizeRatio = 3;

    /// <summary>All segments are merged once they are this many times larger than the jobs.</summary>
    private const int GarbageRatio = 3;

    /// <summary>Above this count, a checkpoint fails if its compaction finds the disk full.</summary>
    private const int SegmentsMax = 16;

    /// <summary>Newer segments hold few keys, but each segment's filter can cause a needless read.</summary>
    private const int ExtraBitsOfNewerKeys = 6;

    private readonly IZoneTreeMaintenance<Memory<byte>, Memory<byte>> _tree;
    private readonly ZoneTreeOptions<Memory<byte>, Memory<byte>> _treeOptions;
    private readonly TreeFiles _files;
    private readonly TreeLog _log;
    private readonly JobStoreOptions _options;
    private volatile Segment[] _segments;
    private Action<DiskRows>? _onCreated;
    private bool _isCommitted = true;

    /// <summary>Loads the filters, and removes the files of an interrupted merge.</summary>
    public DiskLevels(
        IZoneTreeMaintenance<Memory<byte>, Memory<byte>> tree,
        ZoneTreeOptions<Memory<byte>, Memory<byte>> treeOptions,
        TreeFiles files,
        TreeLog log,
        JobStoreOptions options)
    {
        (_tree, _treeOptions, _files, _log, _options) = (tree, treeOptions, files, log, options);
        _segments = [.. StoredSegments.Select(rows => Segment.Open(rows, files, options))];
        tree.OnDiskSegmentCreated += (_, rows, _) => _onCreated!(rows);
        files.OnCommitted(Ids);
    }

    /// <summary>The segments, newest first. Any thread may read this. A segment appears here before the memtables and
    /// segments that it replaces are dropped.</summary>
    public Segment[] Segments => _segments;

    public bool HasManifest => _files.HasManifest;

    private int TopCount => _tree.DiskSegment.SegmentId == 0 ? 0 : 1;

    private IEnumerable<DiskRows> StoredSegments =>
        Enumerable.Repeat(_tree.DiskSegment, TopCount).Concat(_tree.BottomSegments);

    private long[] Ids => [.. _segments.Select(static segment => segment.Rows.SegmentId)];

    /// <summary>Makes the frozen memtables durable, then compacts if necessary. Calls must not overlap.
    /// <paramref name="jobBytes"/> is the size of the jobs above the floors; rows below them are dropped.</summary>
    /// <exception cref="StorageFullException">The disk has no room; the call can be repeated.</exception>
    /// <exception cref="DiskUnavailableException">A file operation or the start of a thread failed; the call can be
    /// repeated.</exception>
    /// <exception cref="StoreDamagedException">A segment is damaged.</exception>
    public void Merge(PurgeFilter floors, long jobBytes)
    {
        // The first manifest precedes the first segment, so a segment without a manifest indicates damage. A commit
        // that a full disk interrupted also comes first, because it frees the replaced segments.
        if (!_files.HasManifest || !_isCommitted)
        {
            Retry(Commit);
        }

        var bottomBytes = _segments.Skip(TopCount).Sum(static segment => segment.Bytes);
        var isMostlyGarbage = (bottomBytes - (_options.SegmentKibMin * 1_024L)) / GarbageRatio > jobBytes;
        while (_tree.ReadOnlySegmentsCount > 0)
        {
            Retry(() => Flush(floors, closesTop: isMostlyGarbage));
        }

        Retry(Commit);
        var bottomCount = _segments.Length - TopCount;
        var count = isMostlyGarbage ? bottomCount : CountToCompact(_options.MergeSegmentsMin, bottomCount);
        while (count > 0 && !TryCompact(floors, count) && _isCommitted)
        {
            // The disk is short of space, so even the smallest merge is worth its cost.
            count = CountToCompact(countMin: 2, count - 1);
        }
    }

    /// <returns>False if the disk is full. The checkpoint is still durable, so the log can free space.</returns>
    private bool TryCompact(PurgeFilter floors, int count)
    {
        try
        {
            Retry(() => Compact(floors, count));
            Retry(Commit);
            return true;
        }
        catch (StorageFullException) when (_segments.Length <= SegmentsMax)
        {
            return false;
        }
    }

    private int CountToCompact(int countMin, int countMax)
    {
        var (count, newerBytes) = (0, 0L);
        foreach (var (index, segment) in _segments.Skip(TopCount).Take(countMax).Index())
        {
            var isDue = index + 1 >= countMin && segment.Bytes <= SizeRatio * newerBytes;
            count = isDue ? index + 1 : count;
            newerBytes += segment.Bytes;
        }

        return count;
    }

    private void Flush(PurgeFilter floors, bool closesTop)
    {
        Run(_tree.StartMergeOperation, ..TopCount, _tree.ReadOnlySegmentsRecordCount, floors, segment =>
        {
            // ZoneTree compares the new segment's length with this limit right after this call.
            var isClosed = closesTop || segment.Bytes >= _options.SegmentKibMin * 1_024L;
            _treeOptions.DiskSegmentMaxItemCount = isClosed ? 0 : int.MaxValue;

            // The sparse index still points into the memtables, and would keep their memory alive.
            segment.Rows.InitSparseArray((int)(segment.Rows.Length / _options.SparseStep) + 1);
            segment.Rows.ReleaseReadBuffers(long.MaxValue);
        });
    }

    // ZoneTree rejects a range of one segment, but clips a range that extends past the oldest segment.
    private void Compact(PurgeFilter floors, int count) => Run(
        () => _tree.StartBottomSegmentsMergeOperation(0, Math.Max(1, count - 1)),
        TopCount..(TopCount + count),
        memtableRows: 0,
        floors);

    /// <summary>Runs one ZoneTree merge, which replaces a range of segments with one new segment.</summary>
    private void Run(
        Func<Thread?> start, Range replaced, long memtableRows, PurgeFilter floors, Action<Segment>? prepare = null)
    {
        var before = _segments;
        var older = before[replaced.End..];
        var filter = new MergeFilter(floors, older, KeyFilter.For(
            memtableRows + before[replaced].Sum(static segment => segment.Rows.Length),
            _options.FilterBitsPerKey + (older.Length > 0 ? ExtraBitsOfNewerKeys : 0),
            _options.FilterKibMax * 1_024L));
        _treeOptions.MergeFilterFactory = _ => filter;
        _onCreated = rows =>
        {
            var segment = new Segment(rows, filter.Keys, filter.Bytes);
            prepare?.Invoke(segment);
            _segments = [.. before[..replaced.Start], segment, .. older];
            _isCommitted = false;
        };
        NewThreads.Start(start)?.Join();
        (_onCreated, _treeOptions.MergeFilterFactory) = (null, null);

        // An error after the new segment is in place concerns an old file, which the next commit deletes.
        var error = _log.TakeError() is { } logged ? TreeErrors.CauseOf(logged) : null;
        if (_segments == before || error is SyncFailedException)
        {
            ExceptionDispatchInfo.Throw(error ?? new InvalidOperationException("a merge wrote no segment"));
        }

        Invariant.Require(StoredSegments.SequenceEqual(_segments.Select(static segment => segment.Rows)));
    }

    private void Commit()
    {
        foreach (var segment in _segments)
        {
            segment.SaveFilter(_files);
        }

        _tree.SaveMetaData();
        _files.Commit(Ids);
        _isCommitted = true;
    }

    // A failed sync is not retried and no file is deleted, because the disk's state is unknown.
    private void Retry(Action step)
    {
        for (var tries = 0; ; tries++)
        {
            try
            {
                step();
                return;
            }
            catch (Exception error) when (error is not (SyncFailedException or InvariantViolationException))
            {
                var cause = TreeErrors.CauseOf(error);
                DeleteUnfinished();
                if (cause is StorageFullException)
                {
                    ExceptionDispatchInfo.Throw(cause);
                }

                if (tries >= _options.MergeRetries)
                {
                    throw TreeErrors.MayPass(cause)
                        ? new DiskUnavailableException(cause.Message, cause)
                        : TreeErrors.RequireDamage(cause);
                }
            }
        }
    }

    private void DeleteUnfinished()
    {
        try
        {
            _files.DeleteAbove(Ids.DefaultIfEmpty().Max());
        }
        catch (Exception error) when (TreeErrors.MayPass(error))
        {
            // No later merge of this process uses these names, and the next commit deletes the files.
            throw new DiskUnavailableException(error.Message, error);
        }
    }
}
