using System.IO.Hashing;
using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Finds the earliest due time that was inserted after a given log index. When the list is full, the two
/// oldest items merge into one with the later index and the earlier time. A floor may then be held back needlessly, but
/// it never passes an insert.</summary>
internal sealed class DueInserts
{
    private const int EntriesMax = 64;
    private readonly List<(LogIndex Index, UnixMs Due)> _minima = [];

    /// <summary>For comparisons within one process. It is not stored.</summary>
    public UInt128 Hash => XxHash128.HashToUInt128(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_minima)));

    public void Add(LogIndex index, UnixMs due)
    {
        while (_minima.Count > 0 && _minima[^1].Due >= due)
        {
            _minima.RemoveAt(_minima.Count - 1);
        }

        _minima.Add((index, due));
        if (_minima.Count > EntriesMax)
        {
            _minima[0] = (_minima[1].Index, _minima[0].Due);
            _minima.RemoveAt(1);
        }
    }

    /// <summary>Returns whether a row below the floor may have been inserted after the index.</summary>
    public bool HasInsertBelow(UnixMs floor, LogIndex asOf)
    {
        foreach (var (index, due) in _minima)
        {
            if (index > asOf)
            {
                return due < floor;
            }
        }

        return false;
    }

    public void Write(ByteWriter writer)
    {
        writer.VarInt(_minima.Count);
        foreach (var (index, due) in _minima)
        {
            writer.VarI64(index.Value);
            writer.VarI64(due.Value);
        }
    }

    public void Read(ref ByteReader reader)
    {
        for (var count = reader.VarInt(EntriesMax); count > 0 && !reader.Failed; count--)
        {
            _minima.Add((new LogIndex(reader.VarI64()), new UnixMs(reader.VarI64())));
        }
    }
}
