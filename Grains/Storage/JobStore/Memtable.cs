using System.Runtime.InteropServices;
using Address = TimeMachine.Storage.JobStore.RowMemory.Address;

namespace TimeMachine.Storage.JobStore;

/// <summary>The rows written since a checkpoint. Not thread-safe until the last write has ended.</summary>
/// <remarks>A hash table serves lookups. For scans, every 1,024 new keys are sorted into a run. A write thus touches a
/// few cache lines, while an insert into a tree touches dozens (ADR 0028).</remarks>
internal sealed class Memtable
{
    /// <summary>Longer runs make scans cheaper, but the write that completes a run has to sort it.</summary>
    private const int RunRows = 1_024;

    private readonly RowMemory _keys = new();
    private readonly RowMemory _values = new();
    private readonly KeyComparer _comparer;
    private readonly Dictionary<Address, Address> _rows;
    private readonly Dictionary<Address, Address>.AlternateLookup<ReadOnlySpan<byte>> _byKey;
    private readonly List<Address[]> _runs = [];
    private readonly List<Address> _unsorted = [];

    public Memtable()
    {
        _comparer = new KeyComparer(this);
        _rows = new(_comparer);
        _byKey = _rows.GetAlternateLookup<ReadOnlySpan<byte>>();
    }

    public bool IsEmpty => _rows.Count == 0;

    public Memory<byte>? Find(ReadOnlySpan<byte> key) =>
        _byKey.TryGetValue(key, out var value) ? _values.MemoryOf(value) : default(Memory<byte>?);

    /// <summary>Adds or replaces a row, and returns the buffer that the caller fills with its value.</summary>
    public Span<byte> Put(ReadOnlySpan<byte> key, int valueBytes)
    {
        var value = _values.Take(valueBytes);
        _byKey[key] = value;
        return _values[value];
    }

    /// <summary>Enumerates a range in key order. The memtable must not change meanwhile.</summary>
    public IEnumerable<RawRow> Read(KeyRange range)
    {
        var rests = new PriorityQueue<ArraySegment<Address>, Address>(_comparer);
        foreach (var run in _runs)
        {
            Enqueue(new ArraySegment<Address>(run)[CountBelow(run, range.From)..]);
        }

        // Each unsorted key counts as a run. Most scans end after a few rows, so this is cheaper than sorting.
        var newest = _unsorted.FindAll(key => range.Contains(_keys[key])).ToArray();
        for (var index = 0; index < newest.Length; index++)
        {
            Enqueue(new ArraySegment<Address>(newest, index, 1));
        }

        while (rests.TryDequeue(out var rest, out var key))
        {
            yield return new RawRow(_keys.MemoryOf(key), _values.MemoryOf(_rows[key]));
            Enqueue(rest[1..]);
        }

        void Enqueue(ArraySegment<Address> rest)
        {
            if (rest.Count > 0 && range.EndsAfter(_keys[rest[0]]))
            {
                rests.Enqueue(rest, rest[0]);
            }
        }
    }

    private int CountBelow(Address[] run, ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, run.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = key.SequenceCompareTo(_keys[run[middle]]) > 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private Address AddKey(ReadOnlySpan<byte> key)
    {
        var address = _keys.Take(key.Length);
        key.CopyTo(_keys[address]);
        _unsorted.Add(address);
        if (_unsorted.Count == RunRows)
        {
            _unsorted.Sort(_comparer);
            _runs.Add([.. _unsorted]);
            _unsorted.Clear();
        }

        return address;
    }

    private sealed class KeyComparer(Memtable table)
        : IComparer<Address>, IEqualityComparer<Address>, IAlternateEqualityComparer<ReadOnlySpan<byte>, Address>
    {
        private readonly RowMemory _keys = table._keys;

        public int Compare(Address x, Address y) => _keys[x].SequenceCompareTo(_keys[y]);

        // Each key is stored once, so equal keys have equal addresses.
        public bool Equals(Address x, Address y) => x == y;

        public bool Equals(ReadOnlySpan<byte> alternate, Address other) => alternate.SequenceEqual(_keys[other]);

        public int GetHashCode(Address obj) => GetHashCode(_keys[obj]);

        // Clients choose the keys. The string hash has a secret seed, so they cannot force collisions. The cast drops
        // the last byte of an odd-length key, so that byte is added.
        public int GetHashCode(ReadOnlySpan<byte> alternate) =>
            string.GetHashCode(MemoryMarshal.Cast<byte, char>(alternate)) + (alternate.IsEmpty ? 0 : alternate[^1]);

        public Address Create(ReadOnlySpan<byte> alternate) => table.AddKey(alternate);
    }
}
