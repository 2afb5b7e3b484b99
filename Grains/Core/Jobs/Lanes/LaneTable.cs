using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Reads and writes the rows of a vnode's lanes, with their indexes and totals. A command changes a lane in
/// memory, and the row is written when the command ends.</summary>
/// <remarks>Format: docs/formats/lanes.md.</remarks>
internal sealed class LaneTable(IRowStore store, RowProbe probe, DatabaseCounts databases)
{
    public static readonly byte[] TotalsKey = [RowSpace.Meta, (byte)'l'];
    private const byte FirstTotalsVersion = 1;
    private const byte TotalsVersion = 2;
    private readonly Dictionary<JobKey, (LaneRow Lane, Footprint Stored)> _open = [];
    private readonly ByteWriter _writer = new();

    /// <summary>The lanes that the present command has opened, in that order.</summary>
    public List<LaneRow> Opened { get; } = [];

    /// <summary>The lanes that wait for a refill, oldest first.</summary>
    public LaneQueue Refills { get; } = new(store, probe, LaneKeys.Refills);

    /// <summary>The empty lanes, by the end of their gaps.</summary>
    public LaneQueue Removals { get; } = new(store, probe, LaneKeys.Removals);

    /// <summary>The upgraded lanes with parked jobs, by the trigger time of the first one.</summary>
    public LaneQueue Waits { get; } = new(store, probe, LaneKeys.Waits);

    public ClockSteps Clock { get; } = new();

    /// <summary>The number of lanes whose limits an operator has set.</summary>
    public long FixedCount { get; private set; }

    /// <summary>Whether the vnode has ever had a lane.</summary>
    public bool IsUsed { get; private set; }

    public long ParkedCount { get; private set; }

    public UInt128 Hash { get; private set; }

    /// <summary>Reads a stored lane; null if there is none.</summary>
    public LaneRow? Find(JobKey key) =>
        store.TryGet(LaneKeys.Row(key), out var value) ? LaneRow.Decode(key, value.Span) : null;

    /// <summary>Like <see cref="Find"/>, but also returns null if the probe misses.</summary>
    public LaneRow? Peek(JobKey key)
    {
        if (!probe.IsActive)
        {
            return Find(key);
        }

        return probe.TryPeek(LaneKeys.Row(key), out var value) && !value.IsEmpty
            ? LaneRow.Decode(key, value.Span)
            : null;
    }

    /// <summary>Adds a page of the index by size to a list of lanes.</summary>
    /// <returns>Where to continue; null at the end of the prefix.</returns>
    public byte[]? ReadBySize(byte[] prefix, byte[] from, int rowsMax, List<JobKey> keys)
    {
        var rows = new List<StoredRow>();
        store.Scan(from, RowKeys.After(prefix), rowsMax, rows);
        foreach (var row in rows.FindAll(static row => !row.IsDeleted))
        {
            // A lane that has shrunk since the last page comes again.
            var key = RowKeys.JobOf(row.Key.Span[(prefix.Length + 1)..]);
            if (!keys.Contains(key))
            {
                keys.Add(key);
            }
        }

        return rows.Count == rowsMax ? [.. rows[^1].Key.Span, 0] : null;
    }

    /// <summary>Returns a lane that the present command may change. It is empty if it does not exist.</summary>
    public LaneRow Open(JobKey key)
    {
        if (_open.TryGetValue(key, out var open))
        {
            return open.Lane;
        }

        var exists = store.TryGet(LaneKeys.Row(key), out var value);
        var lane = exists ? LaneRow.Decode(key, value.Span) : new LaneRow(key);
        _open.Add(key, (lane, exists ? Footprint.Of(lane, value.Span) : default));
        Opened.Add(lane);
        return lane;
    }

    /// <summary>Returns the end of an open lane's gap before the present command.</summary>
    public UnixMs StoredGapEndOf(LaneRow lane) => _open[lane.Key].Stored.GapEnd;

    /// <summary>Notes the time of a command that has the rules of 0.4.0 or later. From then on, each lane that is
    /// written is upgraded.</summary>
    public void NoteTime(CommandNumber command, UnixMs time)
    {
        Clock.Note(command, time, hasOldRows: IsUsed);
        IsUsed = true;
    }

    /// <summary>Writes the lanes that a command has opened. An empty lane is deleted once its gap is over.</summary>
    public void Close(CommandNumber command, UnixMs time)
    {
        foreach (var lane in Opened)
        {
            Save(lane, _open[lane.Key].Stored, command, time);
        }

        Opened.Clear();
        _open.Clear();
        _writer.ClearAndShrink();
    }

    /// <summary>A vnode that never had a lane writes nothing, so that older versions can read its rows.</summary>
    public void WriteCheckpoint()
    {
        if (!IsUsed)
        {
            return;
        }

        _writer.Clear();
        _writer.U8(Clock.IsWatching ? TotalsVersion : FirstTotalsVersion);
        _writer.U128(Hash);
        _writer.VarI64(ParkedCount);
        _writer.VarI64(Refills.Count);
        _writer.VarI64(Removals.Count);
        if (Clock.IsWatching)
        {
            _writer.VarI64(Waits.Count);
            _writer.VarI64(FixedCount);
            Clock.Write(_writer);
        }

        store.Put(TotalsKey, _writer.Written);
    }

    public void Load()
    {
        IsUsed = store.TryGet(TotalsKey, out var totals);
        if (!IsUsed)
        {
            return;
        }

        var reader = new ByteReader(totals.Span);
        var version = reader.Closed(FirstTotalsVersion, TotalsVersion);
        Hash = reader.U128();
        ParkedCount = reader.VarI64();
        Refills.Count = reader.VarI64();
        Removals.Count = reader.VarI64();
        if (version == TotalsVersion)
        {
            Waits.Count = reader.VarI64();
            FixedCount = reader.VarI64();
            Clock.Read(ref reader);
        }

        Invariant.Require(reader.AtEnd);
    }

    private static void Upgrade(LaneRow lane, UnixMs time)
    {
        lane.IsUpgraded = true;
        for (var i = 0; i < lane.Holders.Count; i++)
        {
            lane.Holders[i] = lane.Holders[i] with { ArmedAt = time };
        }
    }

    private void Save(LaneRow lane, in Footprint old, CommandNumber command, UnixMs time)
    {
        if (Clock.IsWatching && !lane.IsUpgraded)
        {
            Upgrade(lane, time);
        }

        if (lane.NeedsRefill && old.RefillRank == 0)
        {
            // The leader scans for this step only after this command, so it will see all unlisted jobs.
            lane.Step = command;
            lane.Lowest = null;
        }

        var next = default(Footprint);
        if (!lane.IsEmpty || lane.GapEnd > time || lane.FixedTerms.IsSet)
        {
            _writer.Clear();
            lane.Write(_writer);
            next = Footprint.Of(lane, _writer.Written);
            store.Put(LaneKeys.Row(lane.Key), _writer.Written);
            IsUsed = true;
        }
        else if (old != default)
        {
            store.Delete(LaneKeys.Row(lane.Key));
        }

        Hash += next.Hash - old.Hash;
        ParkedCount += next.ParkedCount - old.ParkedCount;
        FixedCount += next.FixedCount - old.FixedCount;
        Waits.Move(lane.Key, old.WaitRank, next.WaitRank);
        Refills.Move(lane.Key, old.RefillRank, next.RefillRank);
        Removals.Move(lane.Key, old.RemovalRank, next.RemovalRank);
        if (next.EmptyBytes != old.EmptyBytes)
        {
            databases.Add(lane.Key, new DatabaseUse(0, next.EmptyBytes - old.EmptyBytes));
        }

        MoveSize(lane.Key, LaneKeys.SizeClassOf(old.ParkedCount), LaneKeys.SizeClassOf(next.ParkedCount));
    }

    private void MoveSize(JobKey lane, int from, int to)
    {
        if (from != to && from > 0)
        {
            store.Delete(LaneKeys.Sized(lane, from));
        }

        if (from != to && to > 0)
        {
            store.Put(LaneKeys.Sized(lane, to), LaneKeys.Present);
        }
    }

    /// <summary>The part of the totals and indexes that belongs to one stored lane.</summary>
    private readonly record struct Footprint(UInt128 Hash, long ParkedCount, long RefillRank, long RemovalRank)
    {
        /// <summary>The size of an empty lane's rows. They count for the database, as they may outlast its jobs.
        /// </summary>
        public long EmptyBytes { get; private init; }

        public long WaitRank { get; private init; }

        public int FixedCount { get; private init; }

        public UnixMs GapEnd { get; private init; }

        public static Footprint Of(LaneRow lane, ReadOnlySpan<byte> value) => new(
            JobTable.HashOf(lane.Key, value),
            lane.ParkedCount,
            lane.NeedsRefill ? lane.Step.Value : 0,
            lane.IsEmpty && !lane.FixedTerms.IsSet ? lane.GapEnd.Value : 0)
        {
            EmptyBytes = lane.IsEmpty ? (2 * lane.Key.Bytes.Length) + value.Length : 0,
            WaitRank = lane.IsUpgraded ? lane.FirstWait.Value : 0,
            FixedCount = lane.FixedTerms.IsSet ? 1 : 0,
            GapEnd = lane.GapEnd,
        };
    }
}
