using System.Buffers.Binary;
using System.Collections.Immutable;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;
using ZoneTree;
using ZoneTree.Collections.BTree.Lock;
using ZoneTree.Comparers;
using ZoneTree.Options;
using ZoneTree.Segments.RandomAccess;
using ZoneTree.Serializers;

namespace TimeMachine.Storage.JobStore;

/// <summary>
/// The rows of one replica in a ZoneTree. One thread reads and writes; another runs the merges. The Raft log serves as
/// the write-ahead log, so after a crash the tree holds exactly the rows of the last finished merge.
/// </summary>
/// <remarks>
/// New rows wait in a <see cref="Memtable"/>; the merging thread passes them to ZoneTree in key order.
/// Each value carries a CRC32C over key and value, since ZoneTree's data blocks have no checksum. An empty value is a
/// tombstone. ZoneTree treats it as an ordinary row, so that it passes the <see cref="MergeFilter"/>.
/// </remarks>
public sealed class RowTree : IRowStore, IDisposable
{
    internal const int CrcBytes = 4;

    /// <summary>The average memory overhead of a row in a memtable.</summary>
    private const int RowOverheadBytes = 48;

    private readonly IZoneTree<Memory<byte>, Memory<byte>> _tree;
    private readonly DiskLevels _levels;
    private readonly Compactions _compactions;
    private readonly TreeCache _disk;
    private Memtable _active = new();

    /// <summary>The memtables whose merge has not ended, oldest first. Read this field before the segments: a merge
    /// adds its segment first, and then removes the memtables.</summary>
    private ImmutableArray<Memtable> _frozen = [];

    /// <summary>The number of frozen memtables already passed to ZoneTree. A repeated merge skips them.</summary>
    private int _passedCount;

    private RowTree(
        IZoneTree<Memory<byte>, Memory<byte>> tree, TreeFiles files, DiskLevels levels, StoreResources shared)
    {
        Files = new StoreFiles(files, levels, this);
        _tree = tree;
        _levels = levels;
        _compactions = new Compactions(levels, shared);
        _disk = new TreeCache(this, levels, shared);
    }

    public long FreshBytes { get; private set; }

    public bool IsBehind => _compactions.IsBehind;

    public long? WriteProgress => _levels.Turns.Progress;

    public IRowCache? Cache => SegmentCount > 0 ? _disk : null;

    /// <inheritdoc cref="IReplicaStore.Files"/>
    public IStoreFiles Files { get; }

    internal MergeTurns Turns => _levels.Turns;

    /// <summary>Starts the trial thread of <see cref="RequireThread"/>. Tests replace it.</summary>
    internal Action<Thread> StartTrial { get; set; } = NewThreads.Start;

    /// <summary>The number of segments on disk.</summary>
    public int SegmentCount => _levels.Segments.Length;

    /// <summary>The size of the keys and values in those segments, before compression.</summary>
    public long SegmentBytes => _levels.Segments.Sum(static segment => segment.Bytes);

    /// <summary>Whether a merge has ever finished.</summary>
    public bool IsStored => _levels.HasManifest;

    /// <summary>The damage that a read or a merge has found last; empty if there is none.</summary>
    public string Damage { get; private set; } = "";

    /// <summary>Opens the rows as of the last finished merge, or an empty tree. Removes the files of an interrupted
    /// merge. Options for the file layout affect only new segments.</summary>
    /// <exception cref="StoreDamagedException">A file is damaged or does not exist.</exception>
    /// <exception cref="IOException">A file cannot be read. The rows are unchanged.</exception>
    /// <exception cref="InvalidDataException">The files have a different format. Nothing was changed.</exception>
    public static RowTree Open(
        IFileSystem files, string directory, JobStoreOptions options, StoreResources? shared = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        shared ??= StoreResources.Default;
        var treeFiles = new TreeFiles(files, directory) { Shared = shared };
        var log = new TreeLog();
        treeFiles.Load();
        try
        {
            var devices = new MergeDevices(treeFiles, new RandomAccessDeviceManager(log, treeFiles, directory));
            var factory = new ZoneTreeFactory<Memory<byte>, Memory<byte>>(treeFiles)
                .SetRandomAccessDeviceManager(devices)
                .SetWriteAheadLogDirectory(treeFiles.WalDirectory)
                .SetLogger(log)
                .SetComparer(new ByteArrayLexicographicComparerAscending())
                .SetKeySerializer(new ByteArraySerializer())
                .SetValueSerializer(new ByteArraySerializer())
                .Configure(tree => Configure(tree, options));
            var opened = factory.OpenOrCreate();
            var levels = new DiskLevels(opened.Maintenance, factory.Options, treeFiles, options, shared);
            return new RowTree(opened, treeFiles, levels, shared);
        }
        catch (Exception error)
        {
            throw TreeErrors.RequireDamage(error);
        }
    }

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        try
        {
            var stored = FindInMemory(key) ?? _disk.ReadBlocking(key);
            value = stored.IsEmpty ? default : Checked(key, stored);
            return !stored.IsEmpty;
        }
        catch (Exception error)
        {
            throw Damaged(error);
        }
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var stored = _active.Put(key, CrcBytes + value.Length);
        value.CopyTo(stored[CrcBytes..]);
        BinaryPrimitives.WriteUInt32LittleEndian(stored, CrcOf(key, value));
        FreshBytes += key.Length + stored.Length + RowOverheadBytes;
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        _active.Put(key, valueBytes: 0);
        FreshBytes += key.Length + RowOverheadBytes;
    }

    public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into) =>
        Scan(new KeyRange(from.ToArray(), toExclusive.ToArray()), rowsMax, into, isPage: false);

    public bool ScanPage(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into) =>
        Scan(new KeyRange(from.ToArray(), toExclusive.ToArray()), rowsMax, into, isPage: true);

    /// <summary>Freezes the memtable: the next <see cref="Merge"/> makes exactly the current rows durable. The writing
    /// thread calls this between two entries.</summary>
    public void Freeze()
    {
        FreezeActive();
        FreshBytes = 0;
    }

    /// <summary>Writes the frozen memtables to disk, and compacts segments. May run in parallel with the writing
    /// thread, but not with another call. It also reports the failure of a long compaction.</summary>
    /// <param name="floors">Selects the rows that may be dropped; the default selects none.</param>
    /// <param name="jobBytes">The size of the jobs above the floors. A tree that is several times larger is compacted
    /// as a whole.</param>
    /// <exception cref="StorageFullException">The disk has no room; the merge can be repeated.</exception>
    /// <exception cref="DiskUnavailableException">A file operation or the start of a thread failed; the call can be
    /// repeated.</exception>
    /// <exception cref="StoreDamagedException">A segment is damaged.</exception>
    public void Merge(PurgeFilter floors = default, long jobBytes = long.MaxValue)
    {
        try
        {
            _levels.Turns.Run(() => MergeInTurn(floors, jobBytes), _compactions.MayInterrupt);
        }
        catch (StoreDamagedException damage)
        {
            Damage = damage.Message;
            throw;
        }
    }

    /// <summary>Takes a snapshot of all rows, in key order. Only the writing thread may call this; it may continue to
    /// write. Any single thread may read the snapshot.</summary>
    public RowSnapshot Snapshot()
    {
        FreezeActive();
        var memtables = _frozen;
        var segments = _levels.Retain();
        var disk = new SegmentScan(segments, KeyRange.All, DiskAccess.Background);
        return new RowSnapshot(Read(disk, memtables, KeyRange.All), Release, Damaged);

        void Release()
        {
            disk.Dispose();
            Array.ForEach(segments, static segment => segment.Release());
        }
    }

    /// <summary>Cancels a long compaction, and closes the files. Unmerged rows are only in the Raft log.</summary>
    public void Dispose() => _levels.Turns.Close(() =>
    {
        _levels.Close();
        _tree.Dispose();
    });

    private void MergeInTurn(PurgeFilter floors, long jobBytes)
    {
        _compactions.ThrowIfFailed();
        RequireThread();
        PassFrozen();
        var isMostlyGarbage = _levels.Plan.IsMostlyGarbage(jobBytes);
        _levels.Flush(floors, closesTop: isMostlyGarbage);
        ImmutableInterlocked.Update(ref _frozen, frozen => frozen[_passedCount..]);
        _passedCount = 0;
        _compactions.OnCheckpoint(floors, isMostlyGarbage);
    }

    /// <summary>Must run in a turn of <see cref="Turns"/>. See <see cref="Compactions.Erase"/>.</summary>
    /// <returns>False if the rows of a failed checkpoint are waiting. Only that checkpoint may flush them.</returns>
    internal bool TryErase(PurgeFilter floors)
    {
        if (_passedCount == 0)
        {
            _compactions.Erase(floors, CloseTop);
        }

        return _passedCount == 0;
    }

    /// <summary>Only a flush turns the top segment into a bottom one. A flush needs a row, so one is written again.
    /// </summary>
    private void CloseTop(PurgeFilter floors)
    {
        if (_levels.Top is { } top)
        {
            RequireThread();
            using var scan = new SegmentScan([top], KeyRange.All, DiskAccess.Background);
            var (key, stored) = scan.Rows().First();
            _tree.Upsert(in key, in stored);
            _tree.Maintenance.MoveMutableSegmentForward();
        }

        _levels.Flush(floors, closesTop: true);
    }

    /// <summary>Checks that a thread can be started.</summary>
    /// <remarks>ZoneTree starts a thread to freeze a segment, and is unusable if that fails. The node therefore still
    /// ends if descriptors run out between this check and the end of <see cref="PassFrozen"/>.</remarks>
    private void RequireThread()
    {
        try
        {
            var trial = new Thread(static () => { });
            StartTrial(trial);
            trial.Join();
        }
        catch (IOException error)
        {
            throw new DiskUnavailableException(error.Message, error);
        }
    }

    /// <summary>Passes the frozen memtables to ZoneTree, as read-only segments.</summary>
    /// <remarks>ZoneTree's mutable segment dates from the last merge, so the collector has promoted it. Even as
    /// garbage, it would keep its leaves alive until a full collection, and pauses would copy them. So it gets only the
    /// first row, and a new segment gets the rest.</remarks>
    private void PassFrozen()
    {
        var isFirstRow = true;
        for (var frozen = _frozen; _passedCount < frozen.Length; _passedCount++)
        {
            foreach (var (key, stored) in frozen[_passedCount].Read(KeyRange.All))
            {
                _tree.Upsert(in key, in stored);
                if (isFirstRow)
                {
                    _tree.Maintenance.MoveMutableSegmentForward();
                    isFirstRow = false;
                }
            }
        }

        _tree.Maintenance.MoveMutableSegmentForward();
    }

    private void FreezeActive()
    {
        if (!_active.IsEmpty)
        {
            ImmutableInterlocked.Update(ref _frozen, frozen => frozen.Add(_active));
            _active = new Memtable();
        }
    }

    private bool Scan(KeyRange range, int rowsMax, List<StoredRow> into, bool isPage)
    {
        var countBefore = into.Count;
        _active.PrepareScan();
        var memtables = _frozen.Add(_active);
        Volatile.ReadBarrier();
        var segments = _levels.Segments;
        try
        {
            using var disk = new SegmentScan(segments, range, DiskAccess.Blocking);
            foreach (var (key, stored) in Read(disk, memtables, range).Take(rowsMax))
            {
                into.Add(stored.IsEmpty
                    ? new StoredRow(key, default) { IsDeleted = true }
                    : new StoredRow(key, Checked(key.Span, stored)));
                if (isPage && disk.EndsPage(key.Span))
                {
                    return true;
                }
            }

            return into.Count - countBefore == rowsMax;
        }
        catch (Exception) when (segments != _levels.Segments)
        {
            // A concurrent merge has closed a segment.
            into.RemoveRange(countBefore, into.Count - countBefore);
            return Scan(range, rowsMax, into, isPage);
        }
        catch (Exception error)
        {
            throw Damaged(error);
        }
    }

    private static IEnumerable<RawRow> Read(SegmentScan disk, ImmutableArray<Memtable> memtables, KeyRange range) =>
        memtables.Aggregate(disk.Rows(), (older, memtable) => RawRow.Merge(older, memtable.Read(range)));

    /// <returns>Null if no memtable has a row or a tombstone with this key.</returns>
    internal Memory<byte>? FindInMemory(ReadOnlySpan<byte> key)
    {
        var (stored, frozen) = (_active.Find(key), _frozen);
        Volatile.ReadBarrier();
        for (var index = frozen.Length - 1; index >= 0 && stored is null; index--)
        {
            stored = frozen[index].Find(key);
        }

        return stored;
    }

    internal static ReadOnlyMemory<byte> Checked(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        if (stored.Length < CrcBytes)
        {
            throw new StoreDamagedException("a row has no checksum");
        }

        var value = stored[CrcBytes..];
        return BinaryPrimitives.ReadUInt32LittleEndian(stored.Span) == CrcOf(key, value.Span)
            ? value
            : throw new StoreDamagedException("a row's checksum does not match");
    }

    /// <inheritdoc cref="TreeErrors.RequireDamage"/>
    private StoreDamagedException Damaged(Exception error)
    {
        var damage = TreeErrors.RequireDamage(error);
        Damage = damage.Message;
        return damage;
    }

    private static uint CrcOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Crc32C.Of(value, Crc32C.Of(key));

    private static void Configure(ZoneTreeOptions<Memory<byte>, Memory<byte>> tree, JobStoreOptions options)
    {
        tree.AllowUnsafeOptionValues = true;
        tree.WriteAheadLogOptions.WriteAheadLogMode = WriteAheadLogMode.None;
        tree.MutableSegmentMaxItemCount = int.MaxValue;
        tree.MutableSegmentBloomFilterBitsPerItem = 0;
        tree.DisableDeletion();

        // Only the merging thread uses the mutable segment.
        tree.BTreeLockMode = BTreeLockMode.NoLock;

        var disk = tree.DiskSegmentOptions;
        disk.DiskSegmentMode = DiskSegmentMode.SingleDiskSegment;
        disk.CompressionMethod = CompressionMethod.LZ4;
        disk.CompressionLevel = 0;
        disk.CompressionBlockSize = options.BlockKib * 1_024;

        // ZoneTree only merges, so it needs no index and no cache.
        disk.DefaultSparseArrayStepSize = 0;
        disk.KeyCacheSize = 0;
        disk.ValueCacheSize = 0;
        disk.MaterializedEntryCacheSize = 0;
        disk.SearchHintPrefetchSize = 0;
    }
}
