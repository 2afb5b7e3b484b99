using TimeMachine.Core.Log;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Disk;

/// <content>Keeps the slots in the product's own files, if the run uses them.</content>
public sealed partial class SimLogDisk
{
    private readonly HashSet<int> _begun = [];
    private LogFiles? _files;
    private bool _hasFailed;

    /// <summary>Keeps the slots in the product's own files from now on; before the first use.</summary>
    /// <param name="seed">Draws what crashes leave of them.</param>
    internal void UseFiles(ulong seed) => _files = LogFiles.Of(seed, _options, _host.DiskErrors);

    /// <summary>Returns all slots as a starting process reads them.</summary>
    internal List<SegmentImage> ReadAll()
    {
        if (_files is null)
        {
            return [.. Slots.Select(slot => new SegmentImage(slot, Image(slot)))];
        }

        _flipped.Clear();
        return _files.ReadAll();
    }

    /// <summary>Overwrites a slot with zeros, durable at once.</summary>
    internal void WipeSlot(int slot)
    {
        if (_host.IsDying || _host.State != HostState.Running)
        {
            return;
        }

        _original = null;
        _prepared[slot]++;
        _badSectors.RemoveAll(sector => sector.Slot == slot);
        _files?.WipeSlot(slot);
        _cached[slot].AsSpan().Clear();
        _durable[slot].AsSpan().Clear();
    }

    private bool TryPrepareFile(LogFiles files, int slot)
    {
        if (_host.IsDying)
        {
            return true;
        }

        if (!files.TryPrepare(slot, IsFull))
        {
            return false;
        }

        _prepared[slot]++;
        return true;
    }

    private void WriteFile(LogFiles files, int slot, int offset, ReadOnlySpan<byte> bytes)
    {
        _world.Count(DiskCounters.Recycled, offset == 0 && !_begun.Add(slot) ? 1 : 0);
        _world.Mix(bytes);
        files.Write(slot, offset, bytes);
        RememberWrite(slot, offset, bytes);
    }

    private void CrashFiles(LogFiles files, CrashKind kind)
    {
        _life++;
        _syncs.Clear();
        (_lastSyncEndUs, _lastSlowSyncEndUs) = (0, 0);
        files.Crash(_hasFailed ? CrashKind.OutOfOrder : kind);
        _hasFailed = false;
        _world.Count(SimHostCounters.UnsyncedLost, files.LastCrash.Lost > 0 ? 1 : 0);
        _world.Count(SimHostCounters.UnsyncedKept, files.LastCrash.Kept > 0 ? 1 : 0);
        _world.Count(SimHostCounters.TornBlock, files.HasTorn ? 1 : 0);
    }
}
