using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The rows of a vnode's schedules, their index by wake time, and the index of the overdue ones.
/// </summary>
/// <remarks>A schedule is awake from the time at which the leader must plan its next step. A herd is more awake
/// schedules than one round can plan. Format: docs/formats/schedule.md.</remarks>
internal sealed class ScheduleTable(IRowStore store, JobTable jobs)
{
    private const int SmallMetaBytesMax = 4 * 1024;
    private const byte TotalsVersion = 1;

    /// <summary>It is written only while a wait follows a route's hours, so that older versions can read the totals.
    /// </summary>
    private const byte TotalsWithHoursVersion = 2;
    private const int CountPageRows = 1_024;
    private const int EditionsMax = 1_000_000;
    private const int FirstPageRows = 8;
    private const int InstantBytes = 1 + sizeof(long);

    /// <summary>The floor also moves after this many deletions. Followers run no rounds, so a new leader would
    /// otherwise have to scan all old tombstones.</summary>
    private const int TombstonesPerTidy = 64;

    private static readonly byte[] TotalsKey = [RowSpace.Meta, (byte)'s'];
    private static readonly byte[] IndexEnd = [RowSpace.Wakes + 1];
    private readonly SortedDictionary<ulong, long> _byEdition = [];
    private readonly ByteWriter _writer = new(1024);

    /// <summary>The index has only tombstones below this key. It is not replicated: each replica moves its own.
    /// </summary>
    private byte[] _floor = IndexEnd;

    /// <summary>Where the leader looks for schedules that can pass a herd. It is only a hint: a row that it misses is
    /// found from the floor.</summary>
    private byte[] _passingFrom = [];

    /// <summary>The index has only tombstones and large schedules below this key. Only a leader that is short of memory
    /// raises it.</summary>
    private byte[] _smallFloor = [];
    private int _tombstoneCount;
    private bool _isUsed;

    /// <summary>The number of schedules that are not deleted.</summary>
    public long Count { get; private set; }

    public long OverdueCount { get; private set; }

    /// <summary>The number of schedules whose deadlines a change of a route's hours can move.</summary>
    public long FollowingHoursCount { get; private set; }

    public ScheduleTags Tags { get; } = new();

    /// <summary>Rises when a watched schedule is paused, resumed, deleted or finished, or gets a newer route. It is
    /// not replicated.</summary>
    public long EditCount { get; private set; }

    /// <summary>Selects the schedules whose edits raise <see cref="EditCount"/>. It receives the row as it was before
    /// the edit. The leader sets it.</summary>
    public Func<ScheduleRow, bool> IsWatched { get; set; } = static _ => false;

    public UInt128 Hash { get; private set; }

    /// <summary>No schedule needs the leader before this time; null if none ever does.</summary>
    public UnixMs? NextWake => _floor[0] == RowSpace.Wakes ? RowKeys.ReadDue(_floor, 1) : null;

    /// <summary>Whether a schedule sleeps until its route is resumed.</summary>
    public bool HasSuspended => _byEdition.ContainsKey(ScheduleRow.SuspendedEdition);

    private byte[] SmallFloor => IsBelow(_smallFloor, _floor) ? _floor : _smallFloor;

    /// <summary>Returns whether a schedule has so much meta that it waits while memory is short.</summary>
    public static bool IsLarge(ScheduleRow row) => row.Definition.Content.Meta.Length > SmallMetaBytesMax;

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
    public bool HasOtherEdition(ulong edition) =>
        _byEdition.Count > (_byEdition.ContainsKey(edition) ? 1 : 0) + (HasSuspended ? 1 : 0);

    /// <summary>Replaces a row, or removes it if <paramref name="next"/> is null.</summary>
    public void Put(JobKey key, ScheduleRow? old, ScheduleRow? next)
    {
        _isUsed = true;
        Tags.OnChange(key, old, next);
        if (old is not null)
        {
            Add(key, old, sign: -1);
            var isSame = old.State == next?.State && old.RouteRevision == next.RouteRevision
                && (old.Next == default) == (next.Next == default);
            EditCount += !isSame && IsWatched(old) ? 1 : 0;
        }

        if (next is null)
        {
            store.Delete([RowSpace.Schedules, .. key.Bytes]);
        }
        else
        {
            store.Put([RowSpace.Schedules, .. key.Bytes], Add(key, next, sign: 1));
        }

        _writer.ClearAndShrink();
        MoveWake(key, old?.NextWake ?? default, next?.NextWake ?? default);
        if (_smallFloor.Length > 0 && next is { NextWake.Value: not 0 } && !IsLarge(next))
        {
            var wake = WakeKey(key, next.NextWake);
            _smallFloor = IsBelow(wake, _smallFloor) ? wake : _smallFloor;
        }

        MarkOverdue(key, old is { Watch.IsOverdue: true }, next is { Watch.IsOverdue: true });
    }

    /// <summary>Finds the <paramref name="rowsMax"/> most urgent schedules that are awake at a time. During a herd, it
    /// adds up to <paramref name="passingMax"/> that have a later wake time or another database. The two kinds
    /// alternate in the result, so a caller that stops early serves both. With <paramref name="passesLarge"/>, large
    /// schedules take no place in a herd, and each call gets further past them.</summary>
    public List<JobKey> FindAwake(UnixMs time, int rowsMax, int passingMax, bool passesLarge)
    {
        var end = WakeKey(default, time + 1);
        var smallFloor = _smallFloor;
        var rows = ReadFromFloor(FirstPageRows);
        if (rows.Count == FirstPageRows && IsBelow(rows[^1].Key.Span, end))
        {
            rows = passesLarge ? ReadFromSmallFloor(2 * rowsMax, end) : ReadFromFloor(2 * rowsMax);
        }

        var awake = LiveBelow(rows, end, rowsMax);
        var isFull = awake.Count == rowsMax;
        if (isFull || (rows.Count == 2 * rowsMax && IsBelow(rows[^1].Key.Span, end)))
        {
            var from = AfterDatabase(isFull ? awake[^1] : rows[^1]);
            var passing = ReadPassing(from, time, passingMax, isFull, passesLarge);
            for (var i = 0; i < passing.Count; i++)
            {
                awake.Insert(Math.Min((2 * i) + 1, awake.Count), passing[i]);
            }
        }

        // The repeat after a fetch must read the same rows, or it would miss again.
        _smallFloor = jobs.Probe.HasMissed ? smallFloor : _smallFloor;
        return awake.ConvertAll(static row => RowKeys.ReadPosition(row.Key.Span, 1).Key);
    }

    /// <summary>Returns false once <see cref="FindAwake"/> has found that all awake schedules are large.</summary>
    public bool MayHaveSmallAwake(UnixMs time) => IsBelow(SmallFloor, WakeKey(default, time + 1));

    /// <summary>Moves the floor before a command has to, because a command cannot wait for a fetch.</summary>
    public void TidyEarly()
    {
        if (_tombstoneCount >= TombstonesPerTidy / 2)
        {
            ReadFromFloor(TombstonesPerTidy);
        }
    }

    /// <summary>A vnode that never had a schedule writes nothing, so that older versions can read its rows.</summary>
    public void WriteCheckpoint()
    {
        if (!_isUsed)
        {
            return;
        }

        _writer.Clear();
        _writer.U8(FollowingHoursCount == 0 ? TotalsVersion : TotalsWithHoursVersion);
        _writer.VarI64(Count);
        _writer.U128(Hash);

        // The rest of the floor is the key of a schedule, which may have been deleted.
        _writer.Bytes(_floor.AsSpan(0, Math.Min(_floor.Length, InstantBytes)));
        _writer.VarInt(_byEdition.Count);
        foreach (var (edition, count) in _byEdition)
        {
            _writer.U64(edition);
            _writer.VarI64(count);
        }

        if (FollowingHoursCount > 0)
        {
            _writer.VarI64(FollowingHoursCount);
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
        var version = reader.U8();
        Invariant.Require(version is TotalsVersion or TotalsWithHoursVersion);
        Count = reader.VarI64();
        Hash = reader.U128();
        _floor = reader.Bytes().ToArray();
        for (var count = reader.VarInt(EditionsMax); count > 0 && !reader.Failed; count--)
        {
            _byEdition[reader.U64()] = reader.VarI64();
        }

        FollowingHoursCount = version == TotalsWithHoursVersion ? reader.VarI64() : 0;
        Invariant.Require(reader.AtEnd);
        OverdueCount = CountOverdue();
    }

    private static bool IsBelow(ReadOnlySpan<byte> key, byte[] other) => key.SequenceCompareTo(other) < 0;

    private static byte[] After(in StoredRow row) => [.. row.Key.Span, 0];

    /// <summary>Returns the first key after all rows with the instant and the database of a row.</summary>
    private static byte[] AfterDatabase(in StoredRow row) =>
        [.. row.Key.Span[..(InstantBytes + row.Key.Span[InstantBytes..].IndexOf((byte)0))], 1];

    private static List<StoredRow> LiveBelow(List<StoredRow> rows, byte[] end, int rowsMax)
    {
        var live = rows.FindAll(row => !row.IsDeleted && IsBelow(row.Key.Span, end));
        return live.Count > rowsMax ? live[..rowsMax] : live;
    }

    /// <summary>Returns the first key that is not known to be a tombstone, given a page of the index.</summary>
    private static byte[] FloorOf(List<StoredRow> rows, int rowsMax)
    {
        var live = rows.FindIndex(static row => !row.IsDeleted);
        return live >= 0 ? rows[live].Key.ToArray() : rows.Count < rowsMax ? IndexEnd : After(rows[^1]);
    }

    /// <summary>The totals lack this number, because older versions do not keep it.</summary>
    private long CountOverdue()
    {
        var count = 0L;
        var rows = new List<StoredRow>();
        do
        {
            var from = rows.Count == 0 ? [RowSpace.Overdue] : After(rows[^1]);
            rows.Clear();
            store.Scan(from, [RowSpace.Overdue + 1], CountPageRows, rows);
            count += rows.FindAll(static row => !row.IsDeleted).Count;
        }
        while (rows.Count == CountPageRows);

        return count;
    }

    /// <summary>Reads rows of the index, and moves the floor past the tombstones among the first of them.</summary>
    private List<StoredRow> ReadFromFloor(int rowsMax)
    {
        var rows = new List<StoredRow>();
        if (NextWake is not null)
        {
            if (!jobs.Probe.HasPage(_floor, IndexEnd, rowsMax))
            {
                return rows;
            }

            store.Scan(_floor, IndexEnd, rowsMax, rows);
        }

        _floor = FloorOf(rows, rowsMax);
        _tombstoneCount = 0;
        return rows;
    }

    /// <summary>Like <see cref="ReadFromFloor"/>, but the awake schedules that are large count as tombstones.</summary>
    private List<StoredRow> ReadFromSmallFloor(int rowsMax, byte[] end)
    {
        var rows = new List<StoredRow>();
        if (!IsBelow(SmallFloor, end) || !jobs.Probe.HasPage(SmallFloor, IndexEnd, rowsMax))
        {
            return rows;
        }

        store.Scan(SmallFloor, IndexEnd, rowsMax, rows);
        HideLarge(rows, end);
        _smallFloor = FloorOf(rows, rowsMax);
        return jobs.Probe.HasMissed ? [] : rows;
    }

    /// <summary>A schedule that the probe misses stays visible.</summary>
    private void HideLarge(List<StoredRow> rows, byte[] end)
    {
        for (var i = 0; i < rows.Count && IsBelow(rows[i].Key.Span, end); i++)
        {
            var key = RowKeys.ReadPosition(rows[i].Key.Span, 1).Key;
            if (!rows[i].IsDeleted && jobs.Probe.Has([RowSpace.Schedules, .. key.Bytes]) && IsLarge(Find(key)!))
            {
                rows[i] = rows[i] with { IsDeleted = true };
            }
        }
    }

    /// <summary>Reads awake rows, starting at a key. The next call starts at the first of them, so a lost step is
    /// planned again. If they are a second herd with one wake time, the next call starts after that time instead.
    /// </summary>
    private List<StoredRow> ReadPassing(byte[] from, UnixMs time, int rowsMax, bool isBehindHerd, bool passesLarge)
    {
        var (rows, end) = (new List<StoredRow>(), WakeKey(default, time + 1));
        if (IsBelow(from, _passingFrom))
        {
            from = _passingFrom;
        }

        if (!jobs.Probe.HasPage(from, end, 2 * rowsMax))
        {
            return rows;
        }

        store.Scan(from, end, 2 * rowsMax, rows);
        if (passesLarge)
        {
            HideLarge(rows, end);
        }

        var live = LiveBelow(rows, end, rowsMax);
        var next = live.Count > 0 ? live[0].Key.ToArray() : rows.Count == 2 * rowsMax ? After(rows[^1]) : end;
        if (isBehindHerd && live.Count == rowsMax && live[^1].Key.Span.StartsWith(next.AsSpan(0, InstantBytes)))
        {
            next = WakeKey(default, RowKeys.ReadDue(next, 1) + 1);
        }

        // Rows that woke within the lead are not late yet, so the next call reads them again.
        var recent = WakeKey(default, time - ScheduleRow.LeadMs);
        _passingFrom = IsBelow(next, recent) ? next : recent;
        return live;
    }

    private void MarkOverdue(JobKey key, bool wasOverdue, bool isOverdue)
    {
        if (isOverdue && !wasOverdue)
        {
            store.Put([RowSpace.Overdue, .. key.Bytes], [ScheduleRow.FormatVersion]);
        }
        else if (wasOverdue && !isOverdue)
        {
            store.Delete([RowSpace.Overdue, .. key.Bytes]);
        }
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
            if (IsBelow(added, _floor))
            {
                _floor = added;
            }

            // A round may have passed this key while the command was in the log. A wake that only moves later does not
            // count, or the steps of the herd itself would pull the position back.
            var isEarlier = from == default || to < from;
            if (isEarlier && IsBelow(added, _passingFrom))
            {
                _passingFrom = added;
            }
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
        OverdueCount += row.Watch.IsOverdue ? sign : 0;
        FollowingHoursCount += row.Watch.FollowsHours ? sign : 0;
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
