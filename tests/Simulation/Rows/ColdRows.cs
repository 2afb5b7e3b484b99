using System.IO.Hashing;
using TimeMachine.Core.Replication;

namespace TimeMachine.Simulation.Rows;

/// <summary>Puts a small and forgetful cache before rows in memory, and ends some pages early.</summary>
/// <param name="rows">The rows.</param>
/// <param name="seed">Decides the evictions.</param>
/// <param name="onMiss">Called for each lookup that reads the disk, with whether the caller had to wait.</param>
public sealed class ColdRows(IRowStore rows, ulong seed, Action<bool> onMiss) : IRowStore, IRowCache
{
    /// <summary>One load in this many evicts everything, even the rows that other work has just fetched.</summary>
    private const int EvictionEvery = 200;

    private readonly HashSet<ulong> _keys = [];
    private readonly HashSet<ulong> _pages = [];
    private SplitMix64 _draws = new(seed);

    public long FreshBytes => rows.FreshBytes;

    public IRowCache Cache => this;

    public void Evict()
    {
        _keys.Clear();
        _pages.Clear();
    }

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        var exists = rows.TryGet(key, out value);
        if (exists && _keys.Add(HashOf(key)))
        {
            onMiss(true);
        }

        return exists;
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _keys.Add(HashOf(key));
        rows.Put(key, value);
    }

    public void Delete(ReadOnlySpan<byte> key) => rows.Delete(key);

    public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        var first = into.Count;
        rows.Scan(from, toExclusive, rowsMax, into);
        for (var i = first; i < into.Count; i++)
        {
            _keys.Add(HashOf(into[i].Key.Span));
        }
    }

    public bool ScanPage(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        var countBefore = into.Count;
        var pageRows = HashOf(from) % 4 == 0 ? Math.Min(rowsMax, 2) : rowsMax;
        Scan(from, toExclusive, pageRows, into);
        return into.Count - countBefore == pageRows;
    }

    public bool Has(ReadOnlySpan<byte> key, out bool exists)
    {
        var isKnown = TryPeek(key, out var value);
        exists = !value.IsEmpty;
        return isKnown;
    }

    /// <summary>As with a Bloom filter, a few of the absent keys need the disk too.</summary>
    public bool TryPeek(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        var mayExist = rows.TryGet(key, out value) || HashOf(key) % 16 == 0;
        var isKnown = !mayExist || _keys.Contains(HashOf(key));
        value = isKnown ? value : default;
        return isKnown;
    }

    public bool HasPage(byte[] from, byte[] toExclusive, int rowsMax) =>
        HashOf(from) % 3 == 0 || _pages.Contains(HashOf(from));

    public ReadOnlyMemory<byte> Load(byte[] key)
    {
        if (_draws.Chance(1, EvictionEvery))
        {
            Evict();
        }

        _keys.Add(HashOf(key));
        onMiss(false);
        return rows.TryGet(key, out var value) ? value : default;
    }

    public void LoadPage(byte[] from, byte[] toExclusive, int rowsMax) => _pages.Add(HashOf(from));

    private static ulong HashOf(ReadOnlySpan<byte> key) => XxHash3.HashToUInt64(key);
}
