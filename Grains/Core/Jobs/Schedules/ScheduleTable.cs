using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The rows of a vnode's schedules, and their index by the time at which the leader must look at them.
/// </summary>
/// <remarks>Format: docs/formats/schedule.md.</remarks>
internal sealed class ScheduleTable(IRowStore store, JobTable jobs)
{
    private const byte TotalsVersion = 1;
    private const int EditionsMax = 1_000_000;
    private const int PageRows = 8;
    private const int SamplePagesMax = 16;

    /// <summary>A follower never reads the index. So it moves its floor after this many tombstones, and starts near the
    /// first live row if it becomes the leader.</summary>
    private const int TombstonesPerTidy = 64;

    private static readonly byte[] TotalsKey = [RowSpace.Meta, (byte)'s'];
    private static readonly byte[] IndexEnd = [RowSpace.Wakes + 1];
    private readonly SortedDictionary<ulong, long> _byEdition = [];
    private readonly ByteWriter _writer = new(1024);

    /// <summary>The index has only tombstones below this key. It is not replicated: each replica moves its own.
    /// </summary>
    private byte[] _floor = IndexEnd;
    private int _tombstoneCount;
    private bool _isUsed;

    /// <summary>The number of schedules that are not deleted.</summary>
    public long Count { get; private set; }

    public UInt128 Hash { get; private set; }

    /// <summary>No schedule needs the leader before this time; null if none ever does.</summary>
    public UnixMs? NextWake => _floor[0] == RowSpace.Wakes ? RowKeys.ReadDue(_floor, 1) : null;

    public static ScheduleRow Decode(ReadOnlyMemory<byte> value)
    {
        var row = ScheduleRow.Decode(value);
        Invariant.Require(row is not null);
        return row;
    }

    public static byte[] WakeKey(JobKey key, UnixMs at) =>
        [RowSpace.Wakes, .. RowKeys.DueFrom(new DuePosition(at, key)).AsSpan(1)];

    /// <summary>Finds a row, even that of a deleted schedule.</summary>
    public ScheduleRow? Find(JobKey key) =>
        store.TryGet([RowSpace.Schedules, .. key.Bytes], out var value) ? Decode(value) : null;

    /// <summary>Returns whether a next time was computed from other time-zone data than the given one.</summary>
    public bool HasOtherEdition(ulong edition) => _byEdition.Count > (_byEdition.ContainsKey(edition) ? 1 : 0);

    /// <summary>Replaces a row, or removes it if <paramref name="next"/> is null.</summary>
    public void Put(JobKey key, ScheduleRow? old, ScheduleRow? next)
    {
        _isUsed = true;
        if (old is not null)
        {
            Add(key, old, sign: -1);
        }

        if (next is null)
        {
            store.Delete([RowSpace.Schedules, .. key.Bytes]);
        }
        else
        {
            store.Put([RowSpace.Schedules, .. key.Bytes], Add(key, next, sign: 1));
        }

        MoveWake(key, old?.WakeAt ?? default, next?.WakeAt ?? default);
    }

    /// <summary>Finds schedules that need the leader by a given time: up to <paramref name="rowsMax"/> of the most
    /// urgent ones. If more are waiting, it adds about as many that woke since <paramref name="since"/>, so that a herd
    /// does not delay the schedules behind it.</summary>
    public List<JobKey> FindAwake(UnixMs time, UnixMs since, int rowsMax)
    {
        var end = WakeKey(default, time + 1);
        var rows = ReadFromFloor(PageRows);
        if (rows.Count == PageRows && IsBefore(rows[^1], end))
        {
            rows = ReadFromFloor(2 * rowsMax);
        }

        var awake = rows.FindAll(row => !row.IsDeleted && IsBefore(row, end));
        if (awake.Count > rowsMax || (rows.Count == 2 * rowsMax && IsBefore(rows[^1], end)))
        {
            var (next, recent) = (awake.Count > rowsMax ? After(awake[rowsMax - 1]) : After(rows[^1]),
                WakeKey(default, since));
            awake = awake[..Math.Min(awake.Count, rowsMax)];
            awake.AddRange(Sample(next.AsSpan().SequenceCompareTo(recent) > 0 ? next : recent, end, rowsMax));
        }

        return awake.ConvertAll(static row => RowKeys.ReadPosition(row.Key.Span, 1).Key);
    }

    /// <summary>A vnode that never had a schedule writes nothing, so that older versions can read its rows.</summary>
    public void WriteCheckpoint()
    {
        if (!_isUsed)
        {
            return;
        }

        _writer.Clear();
        _writer.U8(TotalsVersion);
        _writer.VarI64(Count);
        _writer.U128(Hash);
        _writer.Bytes(_floor);
        _writer.VarInt(_byEdition.Count);
        foreach (var (edition, count) in _byEdition)
        {
            _writer.U64(edition);
            _writer.VarI64(count);
        }

        store.Put(TotalsKey, _writer.Written);
    }

    public void Load()
    {
        _isUsed = store.TryGet(TotalsKey, out var totals);
        if (!_isUsed)
        {
            return;
        }

        var reader = new ByteReader(totals.Span);
        Invariant.Require(reader.U8() == TotalsVersion);
        (Count, Hash, _floor) = (reader.VarI64(), reader.U128(), reader.Bytes().ToArray());
        for (var count = reader.VarInt(EditionsMax); count > 0 && !reader.Failed; count--)
        {
            _byEdition[reader.U64()] = reader.VarI64();
        }

        Invariant.Require(reader.AtEnd);
    }

    private static bool IsBefore(in StoredRow row, byte[] key) => row.Key.Span.SequenceCompareTo(key) < 0;

    private static byte[] After(in StoredRow row) => [.. row.Key.Span, 0];

    /// <summary>Reads rows of the index, and moves the floor past the tombstones among the first of them.</summary>
    private List<StoredRow> ReadFromFloor(int rowsMax)
    {
        var rows = new List<StoredRow>();
        if (NextWake is not null)
        {
            store.Scan(_floor, IndexEnd, rowsMax, rows);
        }

        var live = rows.FindIndex(static row => !row.IsDeleted);
        _floor = live >= 0 ? rows[live].Key.ToArray() : rows.Count < rowsMax ? IndexEnd : After(rows[^1]);
        _tombstoneCount = 0;
        return rows;
    }

    /// <summary>Reads live rows of the index. If one database fills a page with one instant, it is a herd, and the rest
    /// of it is left out.</summary>
    private List<StoredRow> Sample(byte[] from, byte[] end, int rowsMax)
    {
        const int DatabaseOffset = 1 + sizeof(long);
        var (found, page) = (new List<StoredRow>(), new List<StoredRow>());
        for (var count = 0; count < SamplePagesMax && found.Count < rowsMax; count++)
        {
            page.Clear();
            store.Scan(from, end, PageRows, page);
            found.AddRange(page.FindAll(static row => !row.IsDeleted));
            if (page.Count < PageRows)
            {
                break;
            }

            var last = page[^1].Key.Span;
            var herd = last[..(DatabaseOffset + last[DatabaseOffset..].IndexOf((byte)0) + 1)];
            from = page[0].Key.Span.StartsWith(herd) ? [.. herd[..^1], 1] : After(page[^1]);
        }

        return found;
    }

    private void MoveWake(JobKey key, UnixMs from, UnixMs to)
    {
        if (from == to)
        {
            return;
        }

        if (to != default)
        {
            var added = WakeKey(key, to);
            store.Put(added, [ScheduleRow.FormatVersion]);
            _floor = added.AsSpan().SequenceCompareTo(_floor) < 0 ? added : _floor;
        }

        if (from != default)
        {
            store.Delete(WakeKey(key, from));
            if (++_tombstoneCount >= TombstonesPerTidy)
            {
                ReadFromFloor(2 * TombstonesPerTidy);
            }
        }
    }

    /// <summary>Adds a row to all counts and the hash (sign 1), or removes it (sign -1).</summary>
    /// <returns>The encoded row, valid until the next call.</returns>
    private ReadOnlySpan<byte> Add(JobKey key, ScheduleRow row, int sign)
    {
        _writer.Clear();
        row.Write(_writer);
        var hash = JobTable.HashOf(key, _writer.Written);
        var change = row.State == ScheduleState.Deleted ? 0 : sign;
        Hash += sign > 0 ? hash : UInt128.Zero - hash;
        Count += change;
        jobs.CountSchedule(key, row.Definition.Content.Route, change, change * (key.Bytes.Length + _writer.Length));
        if (row.ZoneEdition != 0)
        {
            _byEdition.Remove(row.ZoneEdition, out var count);
            if (count + sign != 0)
            {
                _byEdition.Add(row.ZoneEdition, count + sign);
            }
        }

        return _writer.Written;
    }
}
