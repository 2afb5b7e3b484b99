namespace TimeMachine.Simulation.Disk;

/// <content>Slow and failed syncs, full disks, flipped bits and bad sectors.</content>
public sealed partial class SimLogDisk
{
    private const int WritesRemembered = 1_024;

    private readonly RememberedWrite[] _writes = new RememberedWrite[WritesRemembered];
    private long _writesSeen;
    // One block of the log: a larger sector could contain a batch that is not proven to be synced yet.
    private const int SectorBytes = 512;
    private readonly HashSet<int> _flipped = [];
    private readonly List<(int Slot, int Offset)> _badSectors = [];
    private bool _failNextSync;
    private long _lastSlowSyncEndUs;

    /// <summary>Whether no new slot can be allocated.</summary>
    public bool IsFull { get; set; }

    /// <summary>The mean additional time of each sync, in microseconds.</summary>
    public long SlowSyncUs { get; set; }

    /// <summary>The exact additional time of each sync, in microseconds.</summary>
    public long AddedSyncUs { get; set; }

    /// <summary>Whether syncs are slow, or still wait behind slow ones after the fault has ended.</summary>
    public bool IsSlow => SlowSyncUs + AddedSyncUs > 0 || (_syncs.Count > 0 && _lastSlowSyncEndUs > _world.NowUs);

    /// <summary>No sync that is requested from now on ends before this time, in microseconds.</summary>
    public long StalledUntilUs { get; set; }

    /// <summary>Whether the next sync is going to fail.</summary>
    public bool IsSyncToFail => _failNextSync;

    /// <summary>Whether a bit was flipped in a slot that has not been read as a whole since.</summary>
    public bool HasHiddenFlip => _flipped.Count > 0;

    /// <summary>Lets the next sync fail.</summary>
    public void FailNextSync() => _failNextSync = true;

    /// <summary>Cancels <see cref="FailNextSync"/>, if no sync has failed yet.</summary>
    public void HealSync() => _failNextSync = false;

    /// <summary>Flips one bit of a write that a later, durable write states to be synced. A flip in any other write
    /// looks like a torn tail, which the product does not promise to detect.</summary>
    /// <returns>False when there is no such write yet.</returns>
    public bool TryFlipBit()
    {
        if (PickProven() is not { } write)
        {
            return false;
        }

        var draws = _world.Draws.Disk;
        FlipAt(write.Slot, write.Offset + draws.Index(write.Length), draws.Index(8));
        return true;
    }

    /// <summary>Makes a sector of such a write unreadable until it is written again. A process that starts finds zeros
    /// there.</summary>
    /// <returns>False when there is no such write yet, or the slots are files.</returns>
    public bool TryBreakSector()
    {
        if (_files is not null || PickProven() is not { } write)
        {
            return false;
        }

        var offset = (write.Offset + _world.Draws.Disk.Index(write.Length)) / SectorBytes * SectorBytes;
        _cached[write.Slot].AsSpan(offset, SectorBytes).Clear();
        _durable[write.Slot].AsSpan(offset, SectorBytes).Clear();
        _badSectors.Add((write.Slot, offset));
        _flipped.Add(write.Slot);
        IsTouched = true;
        _world.Count(DiskCounters.BadSector);
        _world.Trace($"node {Address} cannot read the sector at {offset} in slot {write.Slot}");
        return true;
    }

    private RememberedWrite? PickProven()
    {
        var draws = _world.Draws.Disk;
        var known = (int)Math.Min(_writesSeen, WritesRemembered);
        for (var tries = 0; tries < 64 && known > 0; tries++)
        {
            var write = _writes[draws.Index(known)];
            var isThere = _files is not null || _cached[write.Slot] is not null;
            var isSame = isThere && _prepared[write.Slot] == write.Prepared;
            if (isSame && write.Length > 0 && !IsOverwritten(write) && IsProven(write))
            {
                return write;
            }
        }

        return null;
    }

    private bool IsUnreadable(int slot, int offset, int length) =>
        _badSectors.Exists(sector => IsInSector(sector, slot, offset, length));

    private static bool IsInSector((int Slot, int Offset) sector, int slot, int offset, int length) =>
        sector.Slot == slot && offset < sector.Offset + SectorBytes && sector.Offset < offset + length;

    /// <summary>Returns whether a newer write has replaced this one, since its segment was reused.</summary>
    private bool IsOverwritten(in RememberedWrite write)
    {
        var known = Math.Min(_writesSeen, WritesRemembered);
        for (var i = 0; i < known; i++)
        {
            var isNewer = _writes[i].Slot == write.Slot && _writes[i].Number > write.Number;
            if (isNewer && _writes[i].Offset < write.Offset + write.Length
                && write.Offset < _writes[i].Offset + _writes[i].Length)
            {
                return true;
            }
        }

        return false;
    }

    private bool IsProven(in RememberedWrite write)
    {
        if (write.Statement.IsNone)
        {
            return write.SyncNumber <= _syncsDone - 2;
        }

        var known = Math.Min(_writesSeen, WritesRemembered);
        for (var i = 0; i < known; i++)
        {
            if (_writes[i].SyncNumber <= _syncsDone
                && _writes[i].Statement.Covers(write.Statement, write.Offset + write.Length))
            {
                return true;
            }
        }

        return false;
    }

    private void FlipAt(int slot, int offset, int bit)
    {
        if (_files is not null)
        {
            _files.Flip(slot, offset, bit);
        }
        else
        {
            var mask = (byte)(1 << bit);
            _cached[slot]![offset] ^= mask;
            _durable[slot]![offset] ^= mask;
        }

        _flipped.Add(slot);
        IsTouched = true;
        _world.Count(DiskCounters.FlippedBit);
        _world.Trace($"node {Address} flips bit {bit} of byte {offset} in slot {slot}");
    }

    private void RememberWrite(int slot, int offset, ReadOnlySpan<byte> bytes)
    {
        if (_badSectors.Count > 0)
        {
            var length = bytes.Length;
            _badSectors.RemoveAll(sector => IsInSector(sector, slot, offset, length));
        }

        _writes[_writesSeen % WritesRemembered] = new RememberedWrite(
            _writesSeen++, slot, offset, bytes.Length, _syncsAsked + 1, _prepared[slot], LogStatement.Of(bytes));
    }

    private void ForgetWrites()
    {
        _writesSeen = 0;
        _flipped.Clear();
        _badSectors.Clear();
    }

    private readonly record struct RememberedWrite(
        long Number, int Slot, int Offset, int Length, long SyncNumber, int Prepared, LogStatement Statement);
}
