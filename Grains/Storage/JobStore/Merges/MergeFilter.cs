using TimeMachine.Core.Jobs;
using ZoneTree.Options;

namespace TimeMachine.Storage.JobStore;

/// <summary>Drops tombstones and rows below the floors from one merge, and collects the keys that remain.</summary>
/// <remarks><paramref name="older"/> holds the segments that are older than all inputs of the merge.
/// <paramref name="keys"/> must start empty. With default floors, only tombstones are dropped.</remarks>
internal sealed class MergeFilter(PurgeFilter floors, Segment[] older, KeyFilter keys, MergeTurns turns)
    : IMergeFilter<Memory<byte>, Memory<byte>>
{
    public KeyFilter Keys => keys;

    /// <summary>Receives the rows that remain. It is set once ZoneTree has chosen the segment's id.</summary>
    public IndexWriter? Index { get; set; }

    /// <summary>The size of the keys and values that remain.</summary>
    public long Bytes { get; private set; }

    public bool Keep(in Memory<byte> key, in Memory<byte> value)
    {
        turns.GiveWay();
        var hash = KeyFilter.HashOf(key.Span);

        // A garbage row must stay while an older segment may hold its key. Otherwise:
        // 1. A job's "scheduled" row is in an old segment, which is not part of this merge.
        // 2. The job is delivered. Its new row, in a newer segment, hides the old row.
        // 3. The retention ends, the new row falls below the floor, and this merge drops it.
        // 4. A read now finds the old row: the delivered job is scheduled again.
        // Dropping a tombstone has the same effect. A false positive only keeps the row until a later merge.
        // Test: DiskLevelsTests.A_row_below_the_floor_does_not_uncover_its_older_version.
        if (IsGarbage(key.Span, value) && !MayHideOlderRow(hash))
        {
            return false;
        }

        keys.Add(hash);
        IdPrefixes.AddTo(keys, key.Span);
        Index!.Add(key.Span, value.Length);
        Bytes += key.Length + value.Length;
        return true;
    }

    public bool CanSkipPart(in Memory<byte> firstKey) => false;

    private bool IsGarbage(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> value)
    {
        if (value.IsEmpty)
        {
            return true;
        }

        // Without floors the row is not decoded, because the rows of the system group are not jobs.
        var row = RowTree.Checked(key, value);
        return floors != default && floors.IsBelowFloor(key, row.Span);
    }

    private bool MayHideOlderRow(ulong hash)
    {
        foreach (var segment in older)
        {
            if (segment.Keys.MayContain(hash))
            {
                return true;
            }
        }

        return false;
    }
}
