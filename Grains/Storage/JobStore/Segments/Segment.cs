using DiskRows = ZoneTree.Segments.IDiskSegment<System.Memory<byte>, System.Memory<byte>>;

namespace TimeMachine.Storage.JobStore;

/// <summary>A sorted, immutable run of rows on disk, with its index and the Bloom filter of its keys. Any thread may
/// read it. Its files are closed when its tree and all snapshots have released it.</summary>
internal sealed class Segment(ResidentIndexes resident)
{
    public const string DataCategory = ".data";
    public const string HeadCategory = ".head";
    private int _userCount = 1;

    /// <summary>ZoneTree's view of the rows. Only merges may use it.</summary>
    public required DiskRows Rows { get; init; }

    public required CachedFile Data { get; init; }

    public required SegmentIndex Index { get; init; }

    /// <summary>The filter is replaced by a smaller one if memory is short.</summary>
    public required KeyFilter Keys { get; set; }

    /// <summary>The position of the run in which a search has last found its key. It is only a hint.</summary>
    public long LastFoundRun { get; set; } = -1;

    /// <summary>The gap at the start of the last scan of due jobs. A leader scans often, and most segments have
    /// nothing that is due soon.</summary>
    public KeyGap? DueGap { get; set; }

    /// <summary>The size of an index that is in memory because the disk had no room for it.</summary>
    public long UnsavedIndexBytes { get; init; }

    /// <summary>The size of its keys and values before compression.</summary>
    public long Bytes => Data.Blocks.Length;

    /// <summary>The memory that the segment needs apart from its filter.</summary>
    public long IndexBytes => Index.ResidentBytes + Data.Blocks.TableBytes + UnsavedIndexBytes;

    /// <summary>Keeps the files open for one more user. The segment must not be closed yet.</summary>
    public void Retain() => Interlocked.Increment(ref _userCount);

    public void Release()
    {
        if (Interlocked.Decrement(ref _userCount) == 0)
        {
            resident.Remove(this);
            Data.Dispose();
            Index.Dispose();
        }
    }
}
