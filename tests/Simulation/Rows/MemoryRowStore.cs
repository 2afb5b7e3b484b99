using System.Buffers.Binary;
using System.Runtime.InteropServices;
using TimeMachine.Core.Replication;

namespace TimeMachine.Simulation.Rows;

/// <summary>Keeps rows in memory, in a sorted list of blocks. Copies share a block until one of them changes it.
/// </summary>
public sealed class MemoryRowStore : IRowStore
{
    private const int BlockRowsMax = 64;
    private const int HintCount = 16;
    private const int HeadBytes = 16;
    private readonly List<Block> _blocks = [];

    /// <summary>The position of the last search, by the key's first byte. Many searches repeat it or ask for the next
    /// row. It may be stale.</summary>
    private readonly (int Block, int Row)[] _hints = new (int, int)[HintCount];

    public long FreshBytes { get; private set; }

    public int Count { get; private set; }

    /// <summary>The number of lookups, plus the rows that scans have returned.</summary>
    public long ReadCount { get; private set; }

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        value = default;
        ReadCount++;
        if (!TryFind(key, out var block, out var row))
        {
            return false;
        }

        value = _blocks[block][row].Value;
        return true;
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        FreshBytes += key.Length + value.Length;
        var isThere = TryFind(key, out var block, out var row);
        if (isThere)
        {
            Own(block)[row] = new Row(key, value);
            return;
        }

        if (_blocks.Count == 0)
        {
            _blocks.Add(new Block([]));
        }

        Own(block).Insert(row, new Row(key, value));
        Count++;
        SplitIfFull(block);
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        if (!TryFind(key, out var block, out var row))
        {
            return;
        }

        Own(block).RemoveAt(row);
        Count--;
        if (_blocks[block].Count == 0)
        {
            _blocks.RemoveAt(block);
        }
    }

    public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        TryFind(from, out var block, out var row);
        var limit = new SearchKey(toExclusive);
        for (; block < _blocks.Count && rowsMax > 0; block++, row = 0)
        {
            var rest = CollectionsMarshal.AsSpan(_blocks[block])[row..];
            var end = rest.Length;
            if (!rest.IsEmpty && limit.CompareTo(rest[^1]) <= 0)
            {
                TryFindIn(rest, limit, out end);
            }

            var count = Math.Min(end, rowsMax);
            ReadCount += count;
            into.EnsureCapacity(into.Count + count);
            foreach (var found in rest[..count])
            {
                into.Add(new StoredRow(found.Key, found.Value));
            }

            rowsMax = end < rest.Length ? 0 : rowsMax - count;
        }
    }

    /// <summary>Copies the rows for a checkpoint, and resets <see cref="FreshBytes"/>.</summary>
    public MemoryRowStore SetAside()
    {
        FreshBytes = 0;
        return Clone();
    }

    /// <summary>Returns a copy that later writes do not affect.</summary>
    public MemoryRowStore Clone()
    {
        var clone = new MemoryRowStore { Count = Count };
        _blocks.ForEach(static block => block.IsShared = true);
        clone._blocks.AddRange(_blocks);
        return clone;
    }

    /// <summary>Removes the rows that match a filter, as a merge does on disk.</summary>
    public void Purge(Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>, bool> isCondemned)
    {
        Predicate<Row> matches = row => isCondemned(row.Key, row.Value);
        for (var block = 0; block < _blocks.Count; block++)
        {
            Count -= _blocks[block].Exists(matches) ? Own(block).RemoveAll(matches) : 0;
        }

        _blocks.RemoveAll(block => block.Count == 0);
    }

    /// <summary>Returns a block that may be changed.</summary>
    private Block Own(int block) =>
        _blocks[block].IsShared ? _blocks[block] = new Block(_blocks[block]) : _blocks[block];

    /// <summary>Finds the position of a key, or the position where it would be inserted.</summary>
    private bool TryFind(ReadOnlySpan<byte> key, out int block, out int row)
    {
        ref var hint = ref _hints[key.IsEmpty ? 0 : key[0] % HintCount];
        (block, row) = hint;
        var sought = new SearchKey(key);
        var isThere = IsAt(sought, block, row) || IsAt(sought, block, ++row) || Search(sought, out block, out row);
        hint = (block, row);
        return isThere;
    }

    private bool IsAt(in SearchKey key, int block, int row) =>
        block < _blocks.Count && row < _blocks[block].Count && key.CompareTo(_blocks[block][row]) == 0;

    private bool Search(in SearchKey key, out int block, out int row)
    {
        var low = 0;
        var high = _blocks.Count - 1;
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            var isAtOrAbove = key.CompareTo(_blocks[middle][0]) >= 0;
            low = isAtOrAbove ? middle : low;
            high = isAtOrAbove ? high : middle - 1;
        }

        block = low;
        row = 0;
        return _blocks.Count > 0 && TryFindIn(CollectionsMarshal.AsSpan(_blocks[block]), key, out row);
    }

    private static bool TryFindIn(ReadOnlySpan<Row> rows, in SearchKey key, out int row)
    {
        var low = 0;
        var high = rows.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            var order = key.CompareTo(rows[middle]);
            if (order == 0)
            {
                row = middle;
                return true;
            }

            low = order > 0 ? middle + 1 : low;
            high = order > 0 ? high : middle;
        }

        row = low;
        return false;
    }

    private void SplitIfFull(int block)
    {
        var rows = _blocks[block];
        if (rows.Count > BlockRowsMax)
        {
            var half = rows.Count / 2;
            _blocks.Insert(block + 1, new Block(rows[half..]));
            rows.RemoveRange(half, rows.Count - half);
        }
    }

    /// <summary>Returns the first bytes of a key as a number. Most comparisons need only this number, which
    /// avoids cache misses. Short keys are padded with zeros, so equal numbers require a full comparison.</summary>
    private static UInt128 HeadOf(ReadOnlySpan<byte> key)
    {
        if (BinaryPrimitives.TryReadUInt128BigEndian(key, out var head))
        {
            return head;
        }

        Span<byte> padded = stackalloc byte[HeadBytes];
        key.CopyTo(padded);
        return BinaryPrimitives.ReadUInt128BigEndian(padded);
    }

    private readonly struct Row(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        private readonly byte[] _bytes = [.. key, .. value];
        private readonly int _keyLength = key.Length;

        public UInt128 Head { get; } = HeadOf(key);

        public ReadOnlyMemory<byte> Key => new(_bytes, 0, _keyLength);

        public ReadOnlyMemory<byte> Value => _bytes.AsMemory(_keyLength);
    }

    private readonly ref struct SearchKey(ReadOnlySpan<byte> key)
    {
        private readonly ReadOnlySpan<byte> _key = key;
        private readonly UInt128 _head = HeadOf(key);

        public int CompareTo(in Row row) =>
            _head == row.Head ? _key.SequenceCompareTo(row.Key.Span) : _head < row.Head ? -1 : 1;
    }

    private sealed class Block : List<Row>
    {
        public Block(List<Row> rows)
            : base(BlockRowsMax + 1) => AddRange(rows);

        public bool IsShared { get; set; }
    }
}
