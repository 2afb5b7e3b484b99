namespace TimeMachine.Storage.JobStore;

/// <summary>Counts the filters and the roots of indexes that a node's segments keep in memory. At the limit, the
/// largest filters are halved, so more lookups read the disk. Thread-safe.</summary>
public sealed class ResidentIndexes(long bytesMax)
{
    private readonly Lock _lock = new();
    private readonly List<Segment> _segments = [];
    private long _filterBytes;
    private long _indexBytes;

    public long Bytes => Volatile.Read(ref _filterBytes) + Volatile.Read(ref _indexBytes);

    /// <summary>Whether the indexes, which cannot shrink, take most of the limit. The store must not grow.</summary>
    public bool IsFull => Volatile.Read(ref _indexBytes) > bytesMax / 4 * 3;

    internal void Add(Segment segment)
    {
        lock (_lock)
        {
            _segments.Add(segment);
            _filterBytes += segment.Keys.Bytes;
            _indexBytes += segment.IndexBytes;
            while (Bytes > bytesMax && _segments.MaxBy(static other => other.Keys.Bytes) is { Keys.CanFold: true } most)
            {
                var folded = most.Keys.Fold();
                _filterBytes -= most.Keys.Bytes - folded.Bytes;
                most.Keys = folded;
            }
        }
    }

    internal void Remove(Segment segment)
    {
        lock (_lock)
        {
            _segments.Remove(segment);
            _filterBytes -= segment.Keys.Bytes;
            _indexBytes -= segment.IndexBytes;
        }
    }
}
