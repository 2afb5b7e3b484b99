using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Counts the jobs and bytes of each database in a vnode. Finished jobs are counted in
/// <see cref="HourlyBytes"/>, so their bytes stay for a while after their retention.</summary>
internal sealed class DatabaseCounts
{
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
            (row.KeepsBody ? counts.Kept : counts.Done).Add(row.FinishedAt, bytes);
        }
    }

    /// <summary>Adds the use of a row that no retention ends.</summary>
    public void Add(JobKey key, DatabaseUse use) => CountsOf(key).Use += use;

    public void DropBelow(UnixMs doneFloor, UnixMs keptFloor)
    {
        foreach (var (name, counts) in _databases)
        {
            var bytes = counts.Done.DropBelow(doneFloor) + counts.Kept.DropBelow(keptFloor);
            counts.Use += new DatabaseUse(0, -bytes);
            if (counts.Use == default && counts.Done.IsEmpty && counts.Kept.IsEmpty)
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
            counts.Done.Write(writer);
            counts.Kept.Write(writer);
        }
    }

    public void Read(ref ByteReader reader)
    {
        for (var count = reader.VarInt(); count > 0 && !reader.Failed; count--)
        {
            var name = reader.Bytes(JobKey.PartBytesMax).ToArray();
            var counts = new Counts { Use = new DatabaseUse(reader.VarI64(), reader.VarI64()) };
            counts.Done.Read(ref reader);
            counts.Kept.Read(ref reader);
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

    private sealed class Counts
    {
        public DatabaseUse Use { get; set; }

        public HourlyBytes Done { get; } = new();

        public HourlyBytes Kept { get; } = new();
    }
}
