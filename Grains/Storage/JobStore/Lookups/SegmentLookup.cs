using TimeMachine.Core.Jobs;

namespace TimeMachine.Storage.JobStore;

/// <summary>Finds a key in one of a tree's segments. It searches only if <see cref="FoundRows"/> lacks the result. Any
/// thread may call it.</summary>
/// <remarks>A search in cached blocks is cheaper than a fetch, but wasted if it ends at a missing block. So a probe
/// does not search where it expects a miss. Races on the fields are harmless, because they only decide which thread
/// searches.</remarks>
internal sealed class SegmentLookup(StoreResources shared)
{
    /// <summary>A search that reads the disk raises the score by this much, and any other lowers it by 1.</summary>
    private const int ReadScore = 2;

    /// <summary>The score stays above this while over a third of the searches read the disk.</summary>
    private const int ColdScore = 16;

    private const int NeighboursMax = 32;
    private int _score;

    /// <summary>Whether a probe has missed a row in due order, and no load has begun since.</summary>
    private bool _awaitsLoad;

    /// <returns>Null if the row must be fetched.</returns>
    public FoundRow? Find(Segment segment, ReadOnlySpan<byte> key, ulong hash, DiskAccess access, int copiedBytesMax)
    {
        _awaitsLoad &= access != DiskAccess.Background;
        var rows = shared.Rows;
        var file = segment.Data.Number;
        if (rows.Find(file, key, hash, copiedBytesMax) is { } known)
        {
            return known.StoredBytes <= rows.StoredBytesMax ? known : Search(segment, key, access, copiedBytesMax);
        }

        if (access == DiskAccess.None && ExpectsMiss(key))
        {
            return null;
        }

        var readsBefore = segment.Data.ReadCount;
        if (Search(segment, key, access, Math.Max(copiedBytesMax, rows.StoredBytesMax)) is not { } found)
        {
            _awaitsLoad |= IsInDueOrder(key);
            return null;
        }

        var hasRead = segment.Data.ReadCount != readsBefore;
        _score = Math.Clamp(_score + (hasRead ? ReadScore : -1), 0, 2 * ColdScore);
        rows.Add(file, key, hash, found);
        return found;
    }

    private static bool IsInDueOrder(ReadOnlySpan<byte> key) => key is [RowSpace.Due or RowSpace.Backlog, ..];

    private static FoundRow? Take(SegmentCursor cursor, int copiedBytesMax)
    {
        var isCopied = cursor.StoredBytes <= copiedBytesMax;
        var stored = isCopied ? GC.AllocateUninitializedArray<byte>(cursor.StoredBytes) : [];
        cursor.ReadStored(stored);
        return cursor.HasMissed ? null : new FoundRow(cursor.StoredBytes, stored);
    }

    /// <summary>Predicts whether a search would need the disk. Ids are scattered over the blocks, so the score decides.
    /// Due jobs are adjacent, so one miss predicts more misses until the next load.</summary>
    private bool ExpectsMiss(ReadOnlySpan<byte> key) =>
        key is [RowSpace.Jobs, ..] ? _score > ColdScore : _awaitsLoad && IsInDueOrder(key);

    private FoundRow? Search(Segment segment, ReadOnlySpan<byte> key, DiskAccess access, int copiedBytesMax)
    {
        shared.CountSearch(access);
        using var cursor = new SegmentCursor(segment, access);
        if (!cursor.Find(key))
        {
            return cursor.HasMissed ? null : FoundRow.Absent;
        }

        var found = Take(cursor, copiedBytesMax);
        if (found is not null && IsInDueOrder(key) && cursor.RunAt == segment.LastFoundRun)
        {
            KeepNeighbours(segment, cursor);
        }

        segment.LastFoundRun = cursor.RunAt;
        return found;
    }

    /// <summary>Caches the following rows of a run. After two searches in the same run, its jobs are probably being
    /// claimed in order.</summary>
    private void KeepNeighbours(Segment segment, SegmentCursor cursor)
    {
        for (var left = NeighboursMax; left > 0 && cursor.NextInRun(); left--)
        {
            if (Take(cursor, shared.Rows.StoredBytesMax) is { } row)
            {
                shared.Rows.Add(segment.Data.Number, cursor.Key, KeyFilter.HashOf(cursor.Key), row);
            }
        }
    }
}
