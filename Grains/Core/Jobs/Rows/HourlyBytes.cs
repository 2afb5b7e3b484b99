using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The bytes of a database's finished jobs, by the hour from which their retention counts.</summary>
/// <remarks>A long retention would need an entry for each of its hours. So if there are too many, neighbours are merged
/// into the later one. Bytes then count for longer, by less than 1% of the time that the list spans.</remarks>
internal sealed class HourlyBytes
{
    public const int EntriesMax = 512;
    private const long HourMs = 3_600_000;
    private readonly List<long> _hours = [];
    private readonly List<long> _bytes = [];

    public bool IsEmpty => _hours.Count == 0;

    /// <summary>Adds the bytes of a job. Negative bytes remove it, from the entry that has absorbed its hour.</summary>
    public void Add(UnixMs finishedAt, long bytes)
    {
        var hour = finishedAt.Value / HourMs;
        var found = _hours.BinarySearch(hour);
        var at = found < 0 ? ~found : found;
        if (found >= 0 || (bytes < 0 && at < _hours.Count))
        {
            _bytes[at] += bytes;
            return;
        }

        _hours.Insert(at, hour);
        _bytes.Insert(at, bytes);
        MergeIfLong();
    }

    /// <summary>Removes the hours that have ended before a floor, and returns their bytes.</summary>
    public long DropBelow(UnixMs floor)
    {
        var bytes = 0L;
        var count = 0;
        for (; count < _hours.Count && _hours[count] < floor.Value / HourMs; count++)
        {
            bytes += _bytes[count];
        }

        _hours.RemoveRange(0, count);
        _bytes.RemoveRange(0, count);
        return bytes;
    }

    public void Write(ByteWriter writer)
    {
        writer.VarInt(_hours.Count);
        for (var at = 0; at < _hours.Count; at++)
        {
            writer.VarI64(_hours[at]);
            writer.VarI64(_bytes[at]);
        }
    }

    public void Read(ref ByteReader reader)
    {
        for (var count = reader.VarInt(); count > 0 && !reader.Failed; count--)
        {
            _hours.Add(reader.VarI64());
            _bytes.Add(reader.VarI64());
        }

        MergeIfLong();
    }

    /// <summary>The spans are aligned powers of two, so repeated merges never move bytes out of their span.</summary>
    private void MergeIfLong()
    {
        if (_hours.Count <= EntriesMax)
        {
            return;
        }

        for (var shift = 1; _hours.Count > EntriesMax / 2; shift++)
        {
            MergeSpans(shift);
        }

        _hours.TrimExcess();
        _bytes.TrimExcess();
    }

    private void MergeSpans(int shift)
    {
        var last = 0;
        for (var at = 1; at < _hours.Count; at++)
        {
            var isSameSpan = _hours[at] >> shift == _hours[last] >> shift;
            var bytes = isSameSpan ? _bytes[last] + _bytes[at] : _bytes[at];
            last += isSameSpan ? 0 : 1;
            _hours[last] = _hours[at];
            _bytes[last] = bytes;
        }

        _hours.RemoveRange(last + 1, _hours.Count - last - 1);
        _bytes.RemoveRange(last + 1, _bytes.Count - last - 1);
    }
}
