using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.JobStore;

/// <summary>Looks a tree's rows up in its segments: only in the cache, in the background, or waiting for the disk.
/// </summary>
/// <remarks>A merge or the end of the tree may close a segment during a read. The read then begins again.</remarks>
internal sealed class TreeCache(RowTree tree, DiskLevels levels, StoreResources shared) : IRowCache
{
    /// <summary>A load returns values up to this size, which is enough for a pointer to another row.</summary>
    private const int LoadedBytesMax = 1_024;

    private readonly SegmentLookup _lookup = new(shared);

    public bool Has(ReadOnlySpan<byte> key, out bool exists)
    {
        var found = Peek(key, copiedBytesMax: 0);
        exists = found is { Exists: true };
        return found is not null;
    }

    public bool TryPeek(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        var found = Peek(key, int.MaxValue);
        value = found.GetValueOrDefault().Value;
        return found is not null;
    }

    public bool HasPage(byte[] from, byte[] toExclusive, int rowsMax) =>
        VisitPage(new KeyRange(from, toExclusive), rowsMax, DiskAccess.None);

    public ReadOnlyMemory<byte> Load(byte[] key) =>
        Find(key, DiskAccess.Background, LoadedBytesMax).GetValueOrDefault().Value;

    public void LoadPage(byte[] from, byte[] toExclusive, int rowsMax) =>
        VisitPage(new KeyRange(from, toExclusive), rowsMax, DiskAccess.Background);

    /// <summary>Returns a row's checksum and value; empty if the segments have a tombstone or nothing.</summary>
    public Memory<byte> ReadBlocking(ReadOnlySpan<byte> key)
    {
        ObjectDisposedException.ThrowIf(levels.Turns.IsClosed, tree);
        return Find(key, DiskAccess.Blocking, int.MaxValue)!.Value.Stored;
    }

    private FoundRow? Peek(ReadOnlySpan<byte> key, int copiedBytesMax) => tree.FindInMemory(key) is { } stored
        ? new FoundRow(stored.Length, stored)
        : Find(key, DiskAccess.None, copiedBytesMax);

    /// <returns>Null if the row must be fetched.</returns>
    private FoundRow? Find(ReadOnlySpan<byte> key, DiskAccess access, int copiedBytesMax)
    {
        var segments = levels.Segments;
        var hash = KeyFilter.HashOf(key);
        try
        {
            foreach (var segment in segments)
            {
                if (!segment.Keys.MayContain(hash))
                {
                    continue;
                }

                var found = _lookup.Find(segment, key, hash, access, copiedBytesMax);
                if (found is not { IsAbsent: true })
                {
                    return found;
                }
            }

            return FoundRow.Absent;
        }
        catch (Exception) when (segments != levels.Segments)
        {
            return Find(key, access, copiedBytesMax);
        }
    }

    private bool VisitPage(KeyRange range, int rowsMax, DiskAccess access)
    {
        var segments = levels.Segments;
        try
        {
            using var scan = new SegmentScan(segments, range, access);
            return scan.VisitPage(rowsMax);
        }
        catch (Exception) when (segments != levels.Segments)
        {
            return VisitPage(range, rowsMax, access);
        }
    }
}
