using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>Maintains the index of jobs by state and by tag, and their <see cref="JobCounters"/>.</summary>
/// <remarks>
/// The index is derived from the jobs, and no command depends on it. Replicas may therefore differ in how much of it
/// they have built. A scheduled job in the due index has no entry by state, so a create without tags writes no further
/// row. Format: docs/formats/search.md.
/// </remarks>
internal sealed class JobIndex(IRowStore store, RowProbe probe)
{
    /// <summary>The size of an entry without the job's key, the tag and the route.</summary>
    private const int EntryBytes = 20;

    private const byte FormatVersion = 1;
    public static readonly byte[] StateKey = [RowSpace.Meta, (byte)'i'];
    private readonly ByteWriter _key = new();
    private readonly ByteWriter _value = new();

    /// <summary>While the index is being built, only the jobs whose keys precede these bytes are in it.</summary>
    private byte[]? _builtBelow;

    public JobCounters Counters { get; } = new(store, probe);

    /// <summary>Whether the tags of successors get entries. An older node would not delete them after a snapshot.
    /// </summary>
    public bool SeesSuccessors { get; set; }

    public bool IsComplete => _builtBelow is null;

    /// <summary>Returns the approximate size of a job's entries by tag.</summary>
    public static long TagBytesOf(JobKey key, JobContent content) => content.Tags.IsEmpty
        ? 0
        : content.Tags.Bytes.Length
            + (content.Tags.Count * (long)(key.Bytes.Length + content.Route.IdBytes.Length + EntryBytes));

    /// <summary>Returns the prefix of the entries for one state and tag. The rank, the collection and the id follow.
    /// </summary>
    /// <param name="database">The database's name and a zero byte.</param>
    /// <param name="tag">Empty for the index by state.</param>
    /// <param name="state">Any state but Claimed.</param>
    public static byte[] PrefixOf(ReadOnlySpan<byte> database, ReadOnlySpan<byte> tag, JobState state) =>
        [RowSpace.Index, .. database, .. tag, 0, (byte)state];

    /// <summary>Returns the id of the route in an entry's value.</summary>
    public static ReadOnlySpan<byte> RouteIdOf(ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(value[2..]);
        reader.VarI64();
        return reader.Raw(reader.Remaining);
    }

    /// <summary>Updates the index for a changed row. Null stands for a job that does not exist.</summary>
    public void OnChange(JobKey key, JobRow? old, JobRow? next)
    {
        if (_builtBelow is not null && key.Bytes.SequenceCompareTo(_builtBelow) >= 0)
        {
            return;
        }

        if (old is not null)
        {
            Change(key, old, sign: -1);
        }

        if (next is not null)
        {
            Change(key, next, sign: 1);
        }
    }

    /// <summary>Indexes the next jobs that were written before the index existed.</summary>
    public void Build(JobTable jobs, int rowsMax)
    {
        if (_builtBelow is null)
        {
            return;
        }

        var rows = new List<StoredRow>();
        store.Scan([RowSpace.Jobs, .. _builtBelow], [RowSpace.Jobs + 1], rowsMax, rows);
        foreach (var stored in rows)
        {
            var key = RowKeys.JobOf(stored.Key.Span[1..]);
            if (jobs.Find(key) is { } row)
            {
                Change(key, row, sign: 1);
            }
        }

        _builtBelow = rows.Count < rowsMax ? null : [.. rows[^1].Key.Span[1..], 0];
    }

    /// <summary>Lists the jobs that the next <see cref="Build"/> will read; none if the probe misses.</summary>
    public List<JobKey> PeekUnbuilt(int rowsMax)
    {
        var rows = new List<StoredRow>();
        byte[] from = [RowSpace.Jobs, .. _builtBelow ?? []];
        byte[] end = [RowSpace.Jobs + 1];
        if (!IsComplete && probe.IsActive && probe.HasPage(from, end, rowsMax))
        {
            store.Scan(from, end, rowsMax, rows);
        }

        return rows.ConvertAll(static stored => RowKeys.JobOf(stored.Key.Span[1..]));
    }

    public void WriteCheckpoint()
    {
        Counters.Flush();
        _value.Clear();
        _value.U8(FormatVersion);
        _value.VarI64(Counters.Bytes);
        _value.Bool(IsComplete);
        _value.Bytes(_builtBelow);
        store.Put(StateKey, _value.Written);
    }

    /// <summary>Reads the state that a checkpoint has saved. Without it, the index has to be built.</summary>
    public void Load()
    {
        if (!store.TryGet(StateKey, out var value))
        {
            _builtBelow = [];
            return;
        }

        var reader = new ByteReader(value.Span);
        Invariant.Require(reader.U8() == FormatVersion);
        Counters.Bytes = reader.VarI64();
        var isComplete = reader.Bool();
        var builtBelow = reader.Bytes(JobKey.BytesMax + 1);
        Invariant.Require(reader.AtEnd);
        _builtBelow = isComplete ? null : builtBelow.ToArray();
    }

    private void Change(JobKey key, JobRow row, int sign)
    {
        Counters.Add(key, row, sign);
        if (row.State != JobState.Scheduled || row.InBacklog || row.IsParked)
        {
            ChangeEntry(key, row, [], sign);
        }

        foreach (var tag in row.Content.Tags)
        {
            ChangeEntry(key, row, tag, sign);
        }

        // These entries lead to the job's own position, so a tag that both versions have gets one entry.
        if (row.Successor is { } successor && (SeesSuccessors || sign < 0))
        {
            foreach (var tag in successor.Content.Tags)
            {
                ChangeEntry(key, row, tag, sign);
            }
        }
    }

    private void ChangeEntry(JobKey key, JobRow row, ReadOnlySpan<byte> tag, int sign)
    {
        var databaseBytes = key.Bytes.IndexOf((byte)0) + 1;
        _key.Clear();
        _key.U8(RowSpace.Index);
        _key.Raw(key.Bytes[..databaseBytes]);
        _key.Raw(tag);
        _key.U8(0);
        _key.U8((byte)row.State);
        RowKeys.WriteOrdered(_key, new UnixMs(JobPosition.RankOf(row)));
        _key.Raw(key.Bytes[databaseBytes..]);
        if (sign < 0)
        {
            store.Delete(_key.Written);
            return;
        }

        // The value begins like a job's row, so that a merge drops the entry when the job's retention is over.
        _value.Clear();
        row.WriteEnd(_value);
        _value.Raw(row.Route.IdBytes);
        store.Put(_key.Written, _value.Written);
    }
}
