using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>Counts a vnode's jobs by route, by collection and by the hour in which they are due.</summary>
/// <remarks>
/// The counters are rows, because clients decide how many there are. Changes are summed in memory, and written before a
/// read or a checkpoint. A claimed job counts under the state of its row. Format: docs/formats/search.md.
/// </remarks>
internal sealed class JobCounters(IRowStore store, RowProbe probe)
{
    public const long HourMs = 3_600_000;

    /// <summary>Followed by the database, the route and the state.</summary>
    public const byte ByRoute = (byte)'r';

    /// <summary>Followed by the database, the collection, the route and the state.</summary>
    public const byte ByCollection = (byte)'c';

    /// <summary>Unfinished jobs. Followed by the database and the start of the hour.</summary>
    public const byte ByHour = (byte)'h';

    /// <summary>Delivered, cancelled and expired jobs. Followed by the minute from which their retention counts, then
    /// by the fields of <see cref="ByCollection"/>. When the floor passes the minute, the jobs are subtracted.
    /// </summary>
    private const byte DoneByMinute = (byte)'d';

    /// <summary>The same for dead and unknown jobs.</summary>
    private const byte KeptByMinute = (byte)'k';

    private const int MinutePrefixBytes = 10;

    /// <summary>The changes are written when their keys reach this size. A month of hours fits.</summary>
    private const int PendingBytesMax = 32 * 1024;

    private readonly Dictionary<byte[], long> _pending = new(NameComparer.Instance);
    private readonly ByteWriter _key = new();
    private readonly ByteWriter _value = new();
    private readonly Expiry[] _expiries = [new(DoneByMinute), new(KeptByMinute)];
    private int _pendingBytes;

    /// <summary>The size of the keys of all counter rows.</summary>
    public long Bytes { get; set; }

    /// <summary>Whether one of the next commands may have to write the pending changes.</summary>
    public bool IsNearlyFull => _pendingBytes > PendingBytesMax / 4 * 3;

    /// <summary>Whether the last <see cref="Expire(PurgeFilter, int)"/> has stopped at its limit of rows.</summary>
    public bool HasMoreToExpire => _expiries[0].HasMore || _expiries[1].HasMore;

    /// <summary>Returns the count in a row; 0 for a tombstone.</summary>
    public static long CountOf(in StoredRow row) => row.IsDeleted ? 0 : new ByteReader(row.Value.Span).VarI64();

    /// <summary>Adds a job (sign 1), or removes it (sign -1).</summary>
    public void Add(JobKey key, JobRow row, int sign)
    {
        if (row.IsUnfinished)
        {
            Begin(ByHour);
            _key.Raw(key.Bytes[..(key.Bytes.IndexOf((byte)0) + 1)]);
            RowKeys.WriteOrdered(_key, new UnixMs(row.Due.Value / HourMs * HourMs));
            AddPending(sign);
            Begin(ByCollection);
        }
        else
        {
            const long MinuteMs = FinishedBuckets.MinuteMs;
            Begin(row.KeepsBody ? KeptByMinute : DoneByMinute);
            RowKeys.WriteOrdered(_key, new UnixMs(row.FinishedAt.Value / MinuteMs * MinuteMs));
        }

        _key.Raw(key.Bytes[..(key.Bytes.LastIndexOf((byte)0) + 1)]);
        _key.Raw(row.Route.IdBytes);
        _key.U8(0);
        _key.U8((byte)row.State);
        AddPending(sign);
        if (_pendingBytes > PendingBytesMax)
        {
            Flush();
        }
    }

    /// <summary>Returns whether <see cref="Flush"/> needs no disk.</summary>
    public bool ProbePending()
    {
        var hasAll = true;
        foreach (var key in _pending.Keys)
        {
            hasAll &= key[1] == ByCollection || probe.Has(key);
            hasAll &= key[1] == ByHour || HasTotals(FieldsOf(key));
        }

        return hasAll;
    }

    /// <summary>Writes the pending changes, unless the probe misses one of their rows.</summary>
    public bool TryFlush()
    {
        if (probe.IsActive && !ProbePending())
        {
            return false;
        }

        Flush();
        return true;
    }

    /// <summary>Writes the pending changes. Sums do not depend on the order in which they are added.</summary>
    public void Flush()
    {
        foreach (var (key, change) in _pending)
        {
            if (key[1] != ByCollection)
            {
                AddToRow(key, change);
            }

            if (key[1] != ByHour)
            {
                AddToTotals(FieldsOf(key), change);
            }
        }

        _pending.Clear();
        _pendingBytes = 0;
    }

    /// <summary>Subtracts some of the jobs whose retention is over.</summary>
    /// <returns>True if all of them had been subtracted before the call.</returns>
    public bool Expire(PurgeFilter floors, int rowsMax) =>
        Expire(_expiries[0], floors.FinishedFloor, rowsMax) & Expire(_expiries[1], floors.DeadFloor, rowsMax);

    private bool Expire(Expiry expiry, UnixMs floor, int rowsMax)
    {
        if (expiry.DoneBelow == floor)
        {
            return true;
        }

        var rows = new List<StoredRow>();
        byte[] end = [RowSpace.Counters, expiry.Kind, .. RowKeys.Ordered(floor)];
        if (!TryFlush() || !probe.HasPage(expiry.From, end, rowsMax))
        {
            return false;
        }

        store.Scan(expiry.From, end, rowsMax, rows);
        rows.ForEach(row => HasTotals(FieldsOf(row.Key.Span)));
        if (probe.HasMissed)
        {
            return false;
        }

        foreach (var row in rows)
        {
            AddToRow(row.Key.Span, -CountOf(row));
            AddToTotals(row.Key.Span[MinutePrefixBytes..], -CountOf(row));
        }

        var isDone = rows.Count < rowsMax;
        expiry.HasMore = !isDone;
        expiry.From = isDone ? end : [.. rows[^1].Key.Span, 0];
        if (isDone)
        {
            expiry.DoneBelow = floor;
        }

        return false;
    }

    private void Begin(byte kind)
    {
        _key.Clear();
        _key.U8(RowSpace.Counters);
        _key.U8(kind);
    }

    private void AddPending(int sign)
    {
        var byKey = _pending.GetAlternateLookup<ReadOnlySpan<byte>>();
        CollectionsMarshal.GetValueRefOrAddDefault(byKey, _key.Written, out var exists) += sign;
        _pendingBytes += exists ? 0 : _key.Length;
    }

    /// <summary>Returns the database, the collection, the route and the state.</summary>
    private static ReadOnlySpan<byte> FieldsOf(ReadOnlySpan<byte> key) =>
        key[(key[1] == ByCollection ? 2 : MinutePrefixBytes)..];

    private bool HasTotals(ReadOnlySpan<byte> fields) =>
        probe.Has(KeyByCollection(fields)) & probe.Has(KeyByRoute(fields));

    private void AddToTotals(ReadOnlySpan<byte> fields, long change)
    {
        AddToRow(KeyByCollection(fields), change);
        AddToRow(KeyByRoute(fields), change);
    }

    private ReadOnlySpan<byte> KeyByCollection(ReadOnlySpan<byte> fields)
    {
        Begin(ByCollection);
        _key.Raw(fields);
        return _key.Written;
    }

    private ReadOnlySpan<byte> KeyByRoute(ReadOnlySpan<byte> fields)
    {
        var database = fields[..(fields.IndexOf((byte)0) + 1)];
        var rest = fields[database.Length..];
        Begin(ByRoute);
        _key.Raw(database);
        _key.Raw(rest[(rest.IndexOf((byte)0) + 1)..]);
        return _key.Written;
    }

    private void AddToRow(ReadOnlySpan<byte> key, long change)
    {
        if (change == 0)
        {
            return;
        }

        var exists = store.TryGet(key, out var value);
        var count = change + (exists ? new ByteReader(value.Span).VarI64() : 0);
        Bytes += (count == 0 ? 0 : key.Length) - (exists ? key.Length : 0);
        if (count == 0)
        {
            store.Delete(key);
            return;
        }

        _value.Clear();
        _value.VarI64(count);
        store.Put(key, _value.Written);
    }

    private sealed class Expiry(byte kind)
    {
        public byte Kind => kind;

        public byte[] From { get; set; } = [RowSpace.Counters, kind];

        public UnixMs DoneBelow { get; set; }

        public bool HasMore { get; set; }
    }
}
