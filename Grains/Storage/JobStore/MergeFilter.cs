using TimeMachine.Core.Jobs;
using ZoneTree.Options;

namespace TimeMachine.Storage.JobStore;

/// <summary>Drops tombstones and rows below the floors from one merge, and collects the keys that remain.</summary>
/// <param name="floors">The floors; the default drops only tombstones.</param>
/// <param name="older">The segments that are older than all inputs of the merge.</param>
/// <param name="keys">An empty filter.</param>
internal sealed class MergeFilter(PurgeFilter floors, Segment[] older, KeyFilter keys)
    : IMergeFilter<Memory<byte>, Memory<byte>>
{
    public KeyFilter Keys => keys;

    /// <summary>The size of the keys and values that remain.</summary>
    public long Bytes { get; private set; }

    public bool Keep(in Memory<byte> key, in Memory<byte> value)
    {
        var hash = KeyFilter.HashOf(key.Span);

        // A garbage row must stay while it may hide an older one: a delivered job would otherwise be scheduled again.
        if (IsGarbage(key.Span, value) && !MayHideOlderRow(hash))
        {
            return false;
        }

        keys.Add(hash);
        Bytes += key.Length + value.Length;
        return true;
    }

    public bool CanSkipPart(in Memory<byte> firstKey) => false;

    private bool IsGarbage(ReadOnlySpan<byte> key, Memory<byte> value)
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
