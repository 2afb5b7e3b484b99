using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The bytes of a database's finished jobs, by the hour from which their retention counts.</summary>
/// <remarks>A long retention would need an entry for each of its hours. So if there are too many, neighbours are merged
/// into the later one. Bytes then count for longer, by less than 1% of the time that the list spans. It is a mutable
/// struct with one exact array, because each pair of a vnode and a database has two.</remarks>
internal struct HourlyBytes
{
    public const int EntriesMax = 512;
    private const long HourMs = 3_600_000;
    private const int ArrayBytes = 24;
    private const int EntryBytes = 16;
    private Entry[]? _entries;

    public readonly bool IsEmpty => Entries.IsEmpty;

    public readonly long MemoryBytes => IsEmpty ? 0 : ArrayBytes + (Entries.Length * EntryBytes);

    private readonly Span<Entry> Entries => _entries;

    /// <summary>Returns whether the hour of a time or an earlier one has bytes.</summary>
    public readonly bool HasBytesUpTo(UnixMs time) =>
        Array.Exists(_entries ?? [], entry => entry.Bytes > 0 && entry.Hour <= time.Value / HourMs);

    /// <summary>Adds the bytes of a job. Negative bytes remove it, from the entry that has absorbed its hour.</summary>
    public void Add(UnixMs finishedAt, long bytes)
    {
        var entries = Entries;
        var added = new Entry(finishedAt.Value / HourMs, bytes);
        var found = entries.BinarySearch(new HourOrder(added.Hour));
        var at = found < 0 ? ~found : found;
        if (found >= 0 || (bytes < 0 && at < entries.Length))
        {
            entries[at].Bytes += bytes;
            return;
        }

        Keep([.. entries[..at], added, .. entries[at..]]);
    }

    /// <summary>Removes the hours that have ended before a floor, and returns their bytes.</summary>
    public long DropBelow(UnixMs floor)
    {
        var entries = Entries;
        var bytes = 0L;
        var count = 0;
        for (; count < entries.Length && entries[count].Hour < floor.Value / HourMs; count++)
        {
            bytes += entries[count].Bytes;
        }

        if (count > 0)
        {
            Keep(entries[count..]);
        }

        return bytes;
    }

    public readonly void Write(ByteWriter writer)
    {
        writer.VarInt(Entries.Length);
        foreach (var (hour, bytes) in Entries)
        {
            writer.VarI64(hour);
            writer.VarI64(bytes);
        }
    }

    public void Read(ref ByteReader reader)
    {
        var entries = new List<Entry>();
        for (var count = reader.VarInt(); count > 0 && !reader.Failed; count--)
        {
            entries.Add(new Entry(reader.VarI64(), reader.VarI64()));
        }

        Keep([.. entries]);
    }

    /// <summary>The spans are aligned powers of two, so repeated merges never move bytes out of their span.</summary>
    private static Span<Entry> MergeSpans(Span<Entry> entries, int shift)
    {
        var last = 0;
        foreach (var entry in entries[1..])
        {
            var isSameSpan = entry.Hour >> shift == entries[last].Hour >> shift;
            var bytes = isSameSpan ? entries[last].Bytes + entry.Bytes : entry.Bytes;
            last += isSameSpan ? 0 : 1;
            entries[last] = entry with { Bytes = bytes };
        }

        return entries[..(last + 1)];
    }

    private void Keep(Span<Entry> entries)
    {
        var countMax = entries.Length > EntriesMax ? EntriesMax / 2 : EntriesMax;
        for (var shift = 1; entries.Length > countMax; shift++)
        {
            entries = MergeSpans(entries, shift);
        }

        _entries = entries.ToArray();
    }

    private record struct Entry(long Hour, long Bytes);

    private readonly struct HourOrder(long hour) : IComparable<Entry>
    {
        public int CompareTo(Entry other) => hour.CompareTo(other.Hour);
    }
}
