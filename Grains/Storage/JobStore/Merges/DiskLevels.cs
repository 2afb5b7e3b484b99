using System.Runtime.ExceptionServices;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;
using ZoneTree;
using ZoneTree.Options;
using DiskRows = ZoneTree.Segments.IDiskSegment<System.Memory<byte>, System.Memory<byte>>;

namespace TimeMachine.Storage.JobStore;

/// <summary>Holds the segments of one tree, and lets ZoneTree merge them. A merge needs a turn.</summary>
/// <remarks>A flush merges the memtables into the top segment, ZoneTree's "disk segment". Once that segment is large
/// enough, it joins ZoneTree's "bottom segments". A compaction merges the newest bottom segments.</remarks>
internal sealed class DiskLevels
{
    /// <summary>Newer segments hold few keys, but each segment's filter can cause a needless read.</summary>
    private const int ExtraBitsOfNewerKeys = 6;

    private readonly IZoneTreeMaintenance<Memory<byte>, Memory<byte>> _tree;
    private readonly ZoneTreeOptions<Memory<byte>, Memory<byte>> _treeOptions;
    private readonly TreeFiles _files;
    private readonly JobStoreOptions _options;
    private readonly SegmentOpener _opener;
    private readonly Lock _replacing = new();
    private volatile Segment[] _segments = [];
    private Action<DiskRows>? _onCreated;

    /// <summary>Opens the segments, and removes the files of an interrupted merge.</summary>
    public DiskLevels(
        IZoneTreeMaintenance<Memory<byte>, Memory<byte>> tree,
        ZoneTreeOptions<Memory<byte>, Memory<byte>> treeOptions,
        TreeFiles files,
        JobStoreOptions options,
        StoreResources shared)
    {
        _tree = tree;
        _treeOptions = treeOptions;
        _files = files;
        _options = options;
        _opener = new SegmentOpener(files, options, shared);
        tree.OnDiskSegmentCreated += (_, rows, _) => _onCreated!(rows);
        try
        {
            foreach (var rows in StoredSegments)
            {
                _segments = [.. _segments, _opener.Open(rows)];
            }

            files.OnCommitted(Ids);
        }
        catch (Exception)
        {
            Close();
            throw;
        }
    }

    /// <summary>The segments, newest first. Any thread may read this. A segment appears here before the memtables and
    /// segments that it replaces are dropped.</summary>
    public Segment[] Segments => _segments;

    public MergeTurns Turns { get; } = new();

    public MergePlan Plan => new(_segments[TopCount..], _options);

    public bool HasManifest => _files.HasManifest;

    /// <summary>Whether the manifest names the present segments.</summary>
    public bool IsCommitted { get; private set; } = true;

    /// <summary>The segment that the next flush rewrites; null if it begins a new one.</summary>
    public Segment? Top => TopCount > 0 ? _segments[0] : null;

    private int TopCount => _tree.DiskSegment.SegmentId == 0 ? 0 : 1;

    private IEnumerable<DiskRows> StoredSegments =>
        Enumerable.Repeat(_tree.DiskSegment, TopCount).Concat(_tree.BottomSegments);

    private long[] Ids => [.. _segments.Select(static segment => segment.Rows.SegmentId)];

    /// <summary>Returns the segments. Each stays open until the caller releases it.</summary>
    public Segment[] Retain()
    {
        lock (_replacing)
        {
            Array.ForEach(_segments, static segment => segment.Retain());
            return _segments;
        }
    }

    public void Close() => Replace(_segments, next: []);

    /// <summary>Makes the frozen memtables durable. Rows below the floors are dropped.</summary>
    /// <exception cref="StorageFullException">The disk has no room; the call can be repeated.</exception>
    /// <exception cref="DiskUnavailableException">A file operation or the start of a thread failed; the call can be
    /// repeated.</exception>
    /// <exception cref="StoreDamagedException">A segment is damaged.</exception>
    public void Flush(PurgeFilter floors, bool closesTop)
    {
        // The first manifest precedes the first segment, so a segment without a manifest indicates damage. A commit
        // that a full disk interrupted also comes first, because it frees the replaced segments.
        if (!_files.HasManifest || !IsCommitted)
        {
            Retry(Commit);
        }

        while (_tree.ReadOnlySegmentsCount > 0)
        {
            Retry(() => Run(_tree.StartMergeOperation, ..TopCount, _tree.ReadOnlySegmentsRecordCount, floors, Place));
        }

        Retry(Commit);

        // ZoneTree compares the new segment's length with this limit right after this call.
        void Place(Segment segment)
        {
            var isClosed = closesTop || segment.Bytes >= _options.SegmentKibMin * 1_024L;
            _treeOptions.DiskSegmentMaxItemCount = isClosed ? 0 : int.MaxValue;
        }
    }

    /// <summary>Merges the newest bottom segments.</summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public void Compact(PurgeFilter floors, int count)
    {
        // A flush may add segments between two tries, so the range is counted from the oldest segment.
        var olderCount = _segments.Length - TopCount - count;
        Retry(() => Run(Start, TopCount..^olderCount, memtableRows: 0, floors));
        Retry(Commit);

        // ZoneTree rejects a range of one segment, but clips a range that extends past the oldest segment.
        Thread? Start() =>
            _tree.StartBottomSegmentsMergeOperation(0, Math.Max(1, _segments.Length - TopCount - olderCount - 1));
    }

    /// <summary>Deletes the replaced segments that a snapshot or a failed commit has left behind.</summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public void DeleteReplaced() => Retry(IsCommitted ? _files.DeleteUnused : Commit);

    /// <summary>Replaces a damaged manifest from memory, unless the next checkpoint will replace it anyway.</summary>
    public void CommitAgain()
    {
        if (IsCommitted && !Turns.IsClosed)
        {
            Retry(Commit);
        }
    }

    /// <summary>Runs one ZoneTree merge, which replaces a range of segments with one new segment.</summary>
    private void Run(
        Func<Thread?> start, Range range, long memtableRows, PurgeFilter floors, Action<Segment>? place = null)
    {
        var replaced = _segments[range];
        var older = _segments[range.End..];
        var keys = KeyFilter.For(
            memtableRows + replaced.Sum(static segment => segment.Rows.Length),
            _options.FilterBitsPerKey + (older.Length > 0 ? ExtraBitsOfNewerKeys : 0),
            _options.FilterKibMax * 1_024L);
        var filter = new MergeFilter(floors, older, keys, Turns);
        Segment? created = null;
        RunThread(start, filter, rows =>
        {
            filter.Index!.Finish(rows.SegmentId);
            created = _opener.OpenNew(rows, keys, filter.Bytes);
            place?.Invoke(created);
            Replace(replaced, [.. _segments[..^(replaced.Length + older.Length)], created, .. older]);
            IsCommitted = false;
        });
        Array.ForEach(replaced, static segment => segment.Rows.ReleaseReadBuffers(long.MaxValue));

        // An error after the new segment is in place concerns an old file, which the next commit deletes.
        var error = ((TreeLog)_treeOptions.Logger).TakeError() is { } logged ? TreeErrors.CauseOf(logged) : null;
        if (created is null || error is SyncFailedException)
        {
            ExceptionDispatchInfo.Throw(error ?? new InvalidOperationException("a merge wrote no segment"));
        }

        Invariant.Require(StoredSegments.SequenceEqual(_segments.Select(static segment => segment.Rows)));
    }

    private void RunThread(Func<Thread?> start, MergeFilter filter, Action<DiskRows> onCreated)
    {
        var ofPausedMerge = _onCreated;
        _onCreated = onCreated;
        _treeOptions.MergeFilterFactory = _ =>
        {
            var id = ((MergeDevices)_treeOptions.RandomAccessDeviceManager).NewestSegment;
            var file = _files.OpenPages(id, SegmentIndex.Category, FileOpening.Create);
            filter.Index = new IndexWriter(file, _options.BlockKib * 1_024, _options.SparseStep);
            return filter;
        };
        try
        {
            NewThreads.Start(start)?.Join();
        }
        finally
        {
            _onCreated = ofPausedMerge;
            _treeOptions.MergeFilterFactory = null;
            filter.Index?.Dispose();
        }
    }

    private void Replace(Segment[] replaced, Segment[] next)
    {
        lock (_replacing)
        {
            _segments = next;
        }

        Array.ForEach(replaced, static segment => segment.Release());
    }

    private void Commit()
    {
        _tree.SaveMetaData();
        _files.Commit(Ids);
        IsCommitted = true;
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
                if (cause is StorageFullException or OperationCanceledException)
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
            _files.DeleteUnused();
        }
        catch (Exception error) when (TreeErrors.MayPass(error))
        {
            // No later merge of this process uses these names, and the next commit deletes the files.
            throw new DiskUnavailableException(error.Message, error);
        }
    }
}
