using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>A <see cref="FinishedSum"/> for each minute, in memory and in the order of time.</summary>
/// <remarks>By the rules before 0.4.0, this holds the whole retention, which may be a million minutes.
/// So a minute takes only 32 bytes, and an insert moves only the minutes of one block.</remarks>
internal sealed class MinuteSums
{
    /// <summary>The usual size of an encoded minute.</summary>
    public const int EncodedBytes = 24;

    private const int BlockMinutes = 1_024;
    private readonly SortedList<long, List<Entry>> _blocks = [];

    /// <summary>The number of minutes.</summary>
    public int Count { get; private set; }

    public FinishedSum Total { get; private set; }

    /// <summary>Adds to the sum of a minute. A minute whose sum becomes zero is removed.</summary>
    public void Add(long minute, FinishedSum change)
    {
        var offset = (int)(minute & (BlockMinutes - 1));
        var start = minute - offset;
        if (!_blocks.TryGetValue(start, out var block))
        {
            block = [];
            _blocks.Add(start, block);
        }

        Count -= block.Count;
        AddTo(block, offset, change);
        Count += block.Count;
        Total += change;
        if (block.Count == 0)
        {
            _blocks.Remove(start);
        }
    }

    public IEnumerable<(long Minute, FinishedSum Sum)> OldestFirst()
    {
        foreach (var (start, block) in _blocks)
        {
            foreach (var entry in block)
            {
                yield return (start + entry.Offset, entry.Sum);
            }
        }
    }

    public void RemoveBelow(long minute)
    {
        while (_blocks.Count > 0)
        {
            var start = _blocks.GetKeyAtIndex(0);
            var block = _blocks.GetValueAtIndex(0);
            var goneCount = 0;
            while (goneCount < block.Count && start + block[goneCount].Offset < minute)
            {
                Total -= block[goneCount].Sum;
                goneCount++;
            }

            block.RemoveRange(0, goneCount);
            Count -= goneCount;
            if (block.Count > 0)
            {
                return;
            }

            _blocks.RemoveAt(0);
        }
    }

    public void Write(ByteWriter writer)
    {
        writer.VarInt(Count);
        foreach (var (minute, sum) in OldestFirst())
        {
            writer.VarI64(minute);
            sum.Write(writer);
        }
    }

    /// <summary>Adds the encoded sums to these.</summary>
    public void Read(ref ByteReader reader)
    {
        for (var count = reader.VarInt(); count > 0 && !reader.Failed; count--)
        {
            Add(reader.VarI64(), FinishedSum.Read(ref reader));
        }

        foreach (var block in _blocks.Values)
        {
            block.TrimExcess();
        }
    }

    private static void AddTo(List<Entry> block, int offset, FinishedSum change)
    {
        var at = CollectionsMarshal.AsSpan(block).BinarySearch(new Position(offset));
        var sum = at < 0 ? change : block[at].Sum + change;
        if (at >= 0)
        {
            block.RemoveAt(at);
        }

        if (sum != default)
        {
            block.Insert(at < 0 ? ~at : at, new Entry(sum.Hash, sum.Bytes, checked((int)sum.Count), offset));
        }
    }

    private readonly record struct Entry(UInt128 Hash, long Bytes, int Count, int Offset)
    {
        public FinishedSum Sum => new(Count, Bytes, Hash);
    }

    private readonly record struct Position(int Offset) : IComparable<Entry>
    {
        public int CompareTo(Entry other) => Offset - other.Offset;
    }
}
