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

    /// <summary>If a scan follows more new keys than this, scans are too rare to repay an early sort.</summary>
    private const int EarlySortRowsMax = 64;

    /// <summary>With more prefixes than this, their filter lets more scans pass in vain.</summary>
    private const int PrefixCount = 4_096;
    private const int BitsPerPrefix = 16;

    private readonly KeyTable _keys = new();
    private readonly RowMemory _values = new();
    private readonly List<Address[]> _runs = [];

    /// <summary>The keys that are in no run yet. The first <see cref="_sortedCount"/> of them are sorted.</summary>
    private readonly List<Address> _newest = [];
    private int _sortedCount;

    /// <summary>The number of the newest keys at the last scan.</summary>
    private int _scannedCount;

    /// <summary>The <see cref="IdPrefixes"/> of the keys; null until a schedule is written.</summary>
    private KeyFilter? _prefixes;

    public bool IsEmpty => _keys.Count == 0;

    public Memory<byte>? Find(ReadOnlySpan<byte> key) =>
        _keys.Find(key) is { } value ? _values.MemoryOf(value) : default(Memory<byte>?);

    /// <summary>Adds or replaces a row, and returns the buffer that the caller fills with its value.</summary>
    public Span<byte> Put(ReadOnlySpan<byte> key, int valueBytes)
    {
        var value = _values.Take(valueBytes);
        if (_keys.Put(key, value, out var row))
        {
            AddToRuns(row);
            AddPrefixes(key);
        }

        return _values[value];
    }

    /// <summary>Sorts the newest keys if only a few were added since the last call, so that frequent scans need not
    /// compare each of them. It counts as a write.</summary>
    public void PrepareScan()
    {
        var keys = CollectionsMarshal.AsSpan(_newest);
        var addedCount = keys.Length - _scannedCount;
        _scannedCount = keys.Length;
        if (addedCount > EarlySortRowsMax)
        {
            return;
        }

        for (; _sortedCount < keys.Length; _sortedCount++)
        {
            var added = keys[_sortedCount];
            var place = CountBelow(keys[.._sortedCount], _keys[added]);
            keys[place.._sortedCount].CopyTo(keys[(place + 1)..]);
            keys[place] = added;
        }
    }

    /// <summary>Enumerates a range in key order. The memtable must not change meanwhile.</summary>
    public IEnumerable<RawRow> Read(KeyRange range)
    {
        if (IdPrefixes.HashOf(range) is { } prefix && _prefixes?.MayContain(prefix) != true)
        {
            yield break;
        }

        var unsorted = _newest[_sortedCount..].FindAll(key => range.Contains(_keys[key])).ToArray();
        var rests = new PriorityQueue<ArraySegment<Address>, Address>(_runs.Count + 1 + unsorted.Length, _keys);
        Enqueue(CopySorted(range));
        foreach (var run in _runs)
        {
            Enqueue(new ArraySegment<Address>(run)[CountBelow(run, range.From)..]);
        }

        // Each unsorted key counts as a run. Most scans end after a few rows, so this is cheaper than sorting.
        for (var index = 0; index < unsorted.Length; index++)
        {
            Enqueue(new ArraySegment<Address>(unsorted, index, 1));
        }

        while (rests.TryDequeue(out var rest, out _))
        {
            // Keys that were written together often follow each other. They then bypass the heap.
            while (true)
            {
                yield return new RawRow(_keys.MemoryOf(rest[0]), _values.MemoryOf(_keys.ValueOf(rest[0])));
                if (rest.Count == 1 || !range.EndsAfter(_keys[rest[1]]))
                {
                    break;
                }

                rest = rests.EnqueueDequeue(rest[1..], rest[1]);
            }
        }

        void Enqueue(ArraySegment<Address> rest)
        {
            if (rest.Count > 0 && range.EndsAfter(_keys[rest[0]]))
            {
                rests.Enqueue(rest, rest[0]);
            }
        }
    }

    private Address[] CopySorted(KeyRange range)
    {
        var sorted = CollectionsMarshal.AsSpan(_newest)[.._sortedCount];
        var rest = sorted[CountBelow(sorted, range.From)..];
        return rest[..(range.ToExclusive is { } end ? CountBelow(rest, end) : rest.Length)].ToArray();
    }

    private int CountBelow(ReadOnlySpan<Address> run, ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, run.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = key.SequenceCompareTo(_keys[run[middle]]) > 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private void AddPrefixes(ReadOnlySpan<byte> key)
    {
        if (IdPrefixes.MayHaveAny(key))
        {
            _prefixes ??= KeyFilter.For(PrefixCount, BitsPerPrefix, bytesMax: long.MaxValue);
            IdPrefixes.AddTo(_prefixes, key);
        }
    }

    private void AddToRuns(Address row)
    {
        _newest.Add(row);
        if (_newest.Count == RunRows)
        {
            _newest.Sort(_keys);
            _runs.Add([.. _newest]);
            _newest.Clear();
            _sortedCount = 0;
            _scannedCount = 0;
        }
    }
}
