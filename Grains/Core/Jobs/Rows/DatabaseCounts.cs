using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Counts the jobs and bytes of each database in a vnode. Finished jobs are counted in
/// <see cref="HourlyBytes"/>, so their bytes stay for a while after their retention.</summary>
internal sealed class DatabaseCounts
{
    private readonly NameTable<Counts> _databases = new();
    private long _hoursBytes;

    /// <summary>The memory of the counts.</summary>
    public long MemoryBytes => _databases.Bytes + _hoursBytes;

    /// <summary>Adds a job (sign 1), or removes it (sign -1, bytes negative).</summary>
    public void Add(JobKey key, JobRow row, int sign, long bytes)
    {
        ref var counts = ref CountsOf(key.PartBytes(0));
        counts.Use += new DatabaseUse(row.IsUnfinished ? sign : 0, bytes);
        if (!row.IsUnfinished)
        {
            ref var hours = ref row.KeepsBody ? ref counts.Kept : ref counts.Done;
            _hoursBytes -= hours.MemoryBytes;
            hours.Add(row.FinishedAt, bytes);
            _hoursBytes += hours.MemoryBytes;
        }
    }

    /// <summary>Adds the use of a row that no retention ends.</summary>
    public void Add(JobKey key, DatabaseUse use) => CountsOf(key.PartBytes(0)).Use += use;

    public void DropBelow(UnixMs doneFloor, UnixMs keptFloor)
    {
        _hoursBytes = 0;
        for (var index = 0; index < _databases.Count; index++)
        {
            ref var counts = ref _databases.ValueAt(index);
            var bytes = counts.Done.DropBelow(doneFloor) + counts.Kept.DropBelow(keptFloor);
            counts.Use += new DatabaseUse(0, -bytes);
            _hoursBytes += counts.Use == default ? 0 : counts.Done.MemoryBytes + counts.Kept.MemoryBytes;
        }

        // Hours without bytes may remain that no floor reaches. They must not keep the name from an erasure.
        _databases.RemoveAll(static counts => counts.Use == default);
    }

    /// <summary>Lists the databases with dead or unknown jobs whose retention counts from the hour of a time, or from
    /// an earlier one.</summary>
    public List<string> WithKeptBytesUpTo(UnixMs time)
    {
        var names = new List<string>();
        for (var index = 0; index < _databases.Count; index++)
        {
            if (_databases.ValueAt(index).Kept.HasBytesUpTo(time))
            {
                names.Add(System.Text.Encoding.UTF8.GetString(_databases.NameAt(index)));
            }
        }

        return names;
    }

    public DatabaseUse Of(ReadOnlySpan<byte> name) => _databases.Of(name).Use;

    /// <summary>Adds the counts to a table whose comparer is <see cref="NameComparer"/>.</summary>
    public int AddTo(Dictionary<byte[], DatabaseUse> sums)
    {
        var byName = sums.GetAlternateLookup<ReadOnlySpan<byte>>();
        for (var index = 0; index < _databases.Count; index++)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(byName, _databases.NameAt(index), out _) +=
                _databases.ValueAt(index).Use;
        }

        return _databases.Count;
    }

    public void Write(ByteWriter writer)
    {
        writer.VarInt(_databases.Count);
        for (var index = 0; index < _databases.Count; index++)
        {
            var counts = _databases.ValueAt(index);
            writer.Bytes(_databases.NameAt(index));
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
            ref var counts = ref CountsOf(reader.Bytes(JobKey.PartBytesMax));
            counts = new Counts { Use = new DatabaseUse(reader.VarI64(), reader.VarI64()) };
            counts.Done.Read(ref reader);
            counts.Kept.Read(ref reader);
            _hoursBytes += counts.Done.MemoryBytes + counts.Kept.MemoryBytes;
        }
    }

    private ref Counts CountsOf(ReadOnlySpan<byte> name) => ref _databases.ValueAt(_databases.FindOrAdd(name));

    private struct Counts
    {
        public DatabaseUse Use;
        public HourlyBytes Done;
        public HourlyBytes Kept;
    }
}
