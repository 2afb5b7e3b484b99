using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Counts the jobs and bytes of each database in a vnode. Finished jobs are counted by the hour, so their
/// bytes may stay for up to an hour after their retention.</summary>
internal sealed class DatabaseCounts
{
    private const int DatabasesMax = 1_000_000;
    private const int HoursMax = 1_000_000;
    private const long MsPerHour = 3_600_000;
    private readonly Dictionary<byte[], Counts> _databases = new(NameComparer.Instance);
    private readonly Dictionary<byte[], Counts>.AlternateLookup<ReadOnlySpan<byte>> _byName;

    public DatabaseCounts() => _byName = _databases.GetAlternateLookup<ReadOnlySpan<byte>>();

    /// <summary>Adds a job (sign 1), or removes it (sign -1, bytes negative).</summary>
    public void Add(JobKey key, JobRow row, int sign, long bytes)
    {
        var counts = CountsOf(key);
        counts.Use += new DatabaseUse(row.IsUnfinished ? sign : 0, bytes);
        if (!row.IsUnfinished)
        {
            var hours = row.KeepsBody ? counts.Kept : counts.Done;
            var hour = row.FinishedAt.Value / MsPerHour;
            hours[hour] = hours.GetValueOrDefault(hour) + bytes;
        }
    }

    /// <summary>Adds the use of a row that no retention ends.</summary>
    public void Add(JobKey key, DatabaseUse use) => CountsOf(key).Use += use;

    public void DropBelow(UnixMs doneFloor, UnixMs keptFloor)
    {
        foreach (var (name, counts) in _databases)
        {
            var bytes = Drop(counts.Done, doneFloor) + Drop(counts.Kept, keptFloor);
            counts.Use += new DatabaseUse(0, -bytes);
            if (counts.Use == default && counts.Done.Count == 0 && counts.Kept.Count == 0)
            {
                _databases.Remove(name);
            }
        }
    }

    public DatabaseUse Of(ReadOnlySpan<byte> name) =>
        _byName.TryGetValue(name, out var counts) ? counts.Use : default;

    public int AddTo(Dictionary<byte[], DatabaseUse> sums)
    {
        foreach (var (name, counts) in _databases)
        {
            sums[name] = sums.GetValueOrDefault(name) + counts.Use;
        }

        return _databases.Count;
    }

    public void Write(ByteWriter writer)
    {
        var names = new List<byte[]>(_databases.Keys);
        names.Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        writer.VarInt(names.Count);
        foreach (var name in names)
        {
            var counts = _databases[name];
            writer.Bytes(name);
            writer.VarI64(counts.Use.Jobs);
            writer.VarI64(counts.Use.Bytes);
            Write(writer, counts.Done);
            Write(writer, counts.Kept);
        }
    }

    public void Read(ref ByteReader reader)
    {
        for (var count = reader.VarInt(DatabasesMax); count > 0 && !reader.Failed; count--)
        {
            var name = reader.Bytes(JobKey.PartBytesMax).ToArray();
            var counts = new Counts { Use = new DatabaseUse(reader.VarI64(), reader.VarI64()) };
            Read(ref reader, counts.Done);
            Read(ref reader, counts.Kept);
            _databases[name] = counts;
        }
    }

    private Counts CountsOf(JobKey key)
    {
        var name = key.PartBytes(0);
        if (!_byName.TryGetValue(name, out var counts))
        {
            counts = new Counts();
            _byName[name] = counts;
        }

        return counts;
    }

    private static void Write(ByteWriter writer, SortedList<long, long> hours)
    {
        writer.VarInt(hours.Count);
        foreach (var (hour, bytes) in hours)
        {
            writer.VarI64(hour);
            writer.VarI64(bytes);
        }
    }

    private static void Read(ref ByteReader reader, SortedList<long, long> hours)
    {
        for (var count = reader.VarInt(HoursMax); count > 0 && !reader.Failed; count--)
        {
            var hour = reader.VarI64();
            hours[hour] = reader.VarI64();
        }
    }

    private static long Drop(SortedList<long, long> hours, UnixMs floor)
    {
        var bytes = 0L;
        while (hours.Count > 0 && hours.GetKeyAtIndex(0) < floor.Value / MsPerHour)
        {
            bytes += hours.GetValueAtIndex(0);
            hours.RemoveAt(0);
        }

        return bytes;
    }

    private sealed class Counts
    {
        public DatabaseUse Use { get; set; }

        public SortedList<long, long> Done { get; } = [];

        public SortedList<long, long> Kept { get; } = [];
    }
}
