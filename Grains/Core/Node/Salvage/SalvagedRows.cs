using System.Buffers.Binary;
using System.Linq;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>The newest readable version of each row of a damaged store. Callers can only read it.</summary>
/// <remarks>A gap is a range of keys that a segment has lost. It may have held a newer version of a row, or its
/// tombstone. So a row is certain only if no gap of a newer segment can have had its key. The rows are kept in
/// <paramref name="scratch"/>, each behind the number of its segment.</remarks>
internal sealed class SalvagedRows(IRowStore scratch) : IRowStore
{
    /// <summary>Further gaps of a segment extend its last one.</summary>
    private const int GapsPerSegmentMax = 256;

    private const int TagBytes = sizeof(int) + sizeof(bool);
    private readonly List<(List<KeyRange> Gaps, Func<byte[], bool> MayHave)> _segments = [];

    /// <summary>Whether the segments may not be those of the last checkpoint, so that no row is certain.</summary>
    public bool IsDistrusted { get; set; }

    public IEnumerable<KeyRange> Gaps =>
        IsDistrusted ? [KeyRange.All] : _segments.SelectMany(static segment => segment.Gaps);

    public long FreshBytes => 0;

    /// <summary>Adds a segment that is newer than all earlier ones.</summary>
    /// <param name="rows">Its rows in key order. A null stands for lost ones.</param>
    /// <param name="mayHave">Returns false only for keys that the segment has never had.</param>
    public void AddSegment(IEnumerable<StoredRow?> rows, Func<byte[], bool> mayHave)
    {
        var gaps = new List<KeyRange>();
        byte[] next = [];
        var isInGap = false;
        foreach (var found in rows)
        {
            if (found is not { } row)
            {
                isInGap = true;
                continue;
            }

            if (isInGap)
            {
                AddGap(gaps, new KeyRange(next, row.Key.ToArray()));
            }

            Store(row);
            next = [.. row.Key.Span, 0];
            isInGap = false;
        }

        if (isInGap)
        {
            AddGap(gaps, new KeyRange(next, default));
        }

        _segments.Add((gaps, mayHave));
    }

    /// <summary>Returns whether a row has its newest version here, or is certain to be absent.</summary>
    public bool IsCertain(ReadOnlySpan<byte> key)
    {
        var source = scratch.TryGet(key, out var tagged) ? BinaryPrimitives.ReadInt32LittleEndian(tagged.Span) : -1;
        var bytes = key.ToArray();
        var newer = _segments.Skip(source + 1);
        return !IsDistrusted
            && !newer.Any(segment => segment.Gaps.Exists(gap => gap.Contains(bytes)) && segment.MayHave(bytes));
    }

    /// <summary>Returns whether any row of a key space may be lost.</summary>
    public bool HasGapIn(byte space) =>
        Gaps.Any(gap => gap.Contains([space]) || (!gap.From.IsEmpty && gap.From.Span[0] == space));

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        var isThere = scratch.TryGet(key, out var tagged) && !IsTombstone(tagged);
        value = isThere ? tagged[TagBytes..] : default;
        return isThere;
    }

    public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        var tagged = new List<StoredRow>();
        scratch.Scan(from, toExclusive, rowsMax, tagged);
        into.AddRange(tagged.Select(Untagged));
    }

    public bool ScanPage(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        var tagged = new List<StoredRow>();
        var hasMore = scratch.ScanPage(from, toExclusive, rowsMax, tagged);
        into.AddRange(tagged.Select(Untagged));
        return hasMore;
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => Invariant.Fail("salvaged rows are read-only");

    public void Delete(ReadOnlySpan<byte> key) => Invariant.Fail("salvaged rows are read-only");

    private static bool IsTombstone(ReadOnlyMemory<byte> tagged) => tagged.Span[sizeof(int)] != 0;

    private static StoredRow Untagged(StoredRow row) =>
        new(row.Key, row.Value[TagBytes..]) { IsDeleted = IsTombstone(row.Value) };

    private static void AddGap(List<KeyRange> gaps, KeyRange gap)
    {
        if (gaps.Count < GapsPerSegmentMax)
        {
            gaps.Add(gap);
        }
        else
        {
            gaps[^1] = gaps[^1] with { To = gap.To };
        }
    }

    private void Store(in StoredRow row)
    {
        var tagged = new byte[TagBytes + row.Value.Length];
        BinaryPrimitives.WriteInt32LittleEndian(tagged, _segments.Count);
        tagged[sizeof(int)] = Convert.ToByte(row.IsDeleted);
        row.Value.Span.CopyTo(tagged.AsSpan(TagBytes));
        scratch.Put(row.Key.Span, tagged);
    }
}
