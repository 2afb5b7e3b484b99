using System.Runtime.CompilerServices;

namespace TimeMachine.Core.Jobs;

/// <summary>Maps encoded names to values, in the order of their bytes.</summary>
/// <remarks>Each vnode has an entry for each database and route with jobs in it, so a node can have millions. All names
/// share one array, and an entry needs no object. A lookup costs O(log n), and adding or removing a name moves the
/// later entries.</remarks>
internal sealed class NameTable<TValue>
    where TValue : struct
{
    private byte[] _names = [];

    /// <summary>The position in <see cref="_names"/> after each entry's name.</summary>
    private int[] _ends = [];

    private TValue[] _values = [];

    public int Count { get; private set; }

    /// <summary>The memory of the table, without objects to which the values refer.</summary>
    public long Bytes => _names.Length + ((long)_ends.Length * (sizeof(int) + Unsafe.SizeOf<TValue>()));

    public ReadOnlySpan<byte> NameAt(int index) => _names.AsSpan(StartOf(index).._ends[index]);

    /// <summary>The reference is valid until a name is added or removed.</summary>
    public ref TValue ValueAt(int index) => ref _values[index];

    public bool Contains(ReadOnlySpan<byte> name) => Search(name) >= 0;

    /// <summary>Returns the default value for a missing name.</summary>
    public TValue Of(ReadOnlySpan<byte> name) => Search(name) is >= 0 and var index ? _values[index] : default;

    /// <summary>Returns the index of a name. A missing name is added with the default value.</summary>
    public int FindOrAdd(ReadOnlySpan<byte> name)
    {
        var found = Search(name);
        if (found >= 0)
        {
            return found;
        }

        var index = ~found;
        var start = StartOf(index);
        Insert(ref _names, StartOf(Count), start, name);
        Insert(ref _ends, Count, index, [start]);
        Insert(ref _values, Count, index, [default]);
        Count++;
        MoveEnds(index, name.Length);
        return index;
    }

    public void RemoveAt(int index)
    {
        var start = StartOf(index);
        var length = _ends[index] - start;
        Remove(ref _names, StartOf(Count), start, length);
        Remove(ref _ends, Count, index, 1);
        Remove(ref _values, Count, index, 1);
        Count--;
        MoveEnds(index, -length);
    }

    /// <summary>Removes the entries that match, in one pass.</summary>
    public void RemoveAll(Predicate<TValue> match)
    {
        var keptCount = 0;
        var start = 0;
        for (var index = 0; index < Count; index++)
        {
            var name = _names.AsSpan(start.._ends[index]);
            start += name.Length;
            if (!match(_values[index]))
            {
                name.CopyTo(_names.AsSpan(StartOf(keptCount)));
                _ends[keptCount] = StartOf(keptCount) + name.Length;
                _values[keptCount++] = _values[index];
            }
        }

        Remove(ref _names, start, StartOf(keptCount), start - StartOf(keptCount));
        Remove(ref _ends, Count, keptCount, Count - keptCount);
        Remove(ref _values, Count, keptCount, Count - keptCount);
        Count = keptCount;
    }

    /// <summary>A capacity has few spare items, because memory matters more here than the copies.</summary>
    private static int CapacityFor(int count) => count + (count / 8);

    private static void Insert<T>(ref T[] items, int count, int at, ReadOnlySpan<T> added)
    {
        if (count + added.Length > items.Length)
        {
            Array.Resize(ref items, CapacityFor(count + added.Length));
        }

        Array.Copy(items, at, items, at + added.Length, count - at);
        added.CopyTo(items.AsSpan(at));
    }

    private static void Remove<T>(ref T[] items, int count, int at, int length)
    {
        var left = count - length;
        Array.Copy(items, at + length, items, at, left - at);
        Array.Clear(items, left, length);
        if (left < items.Length / 2)
        {
            Array.Resize(ref items, CapacityFor(left));
        }
    }

    private int StartOf(int index) => index == 0 ? 0 : _ends[index - 1];

    private void MoveEnds(int first, int distance)
    {
        foreach (ref var end in _ends.AsSpan(first..Count))
        {
            end += distance;
        }
    }

    /// <summary>Returns the index of a name, or the complement of the index that it would get.</summary>
    private int Search(ReadOnlySpan<byte> name)
    {
        var low = 0;
        for (var high = Count - 1; low <= high;)
        {
            var middle = (low + high) / 2;
            var order = NameAt(middle).SequenceCompareTo(name);
            if (order == 0)
            {
                return middle;
            }

            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return ~low;
    }
}
