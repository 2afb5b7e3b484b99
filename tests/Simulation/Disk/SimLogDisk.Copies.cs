namespace TimeMachine.Simulation.Disk;

/// <content>Logs that are moved, copied or restored while the process is down.</content>
public sealed partial class SimLogDisk
{
    private LogCopy? _original;
    private object? _replacedBy;
    private bool _wasTouched;
    private int[] _originalFlips = [];

    /// <summary>Whether the log of the disk's node is elsewhere, and the node has not begun a new one.</summary>
    public bool CanBringBack => _original is not null;

    /// <summary>Returns whether this fault was the last to replace the log, and the log can be restored.</summary>
    public bool CanBringBackAfter(object fault) => CanBringBack && _replacedBy == fault;

    /// <summary>Whether the node's log was replaced, and the node has not begun a new one since.</summary>
    public bool IsReplaced { get; private set; }

    /// <summary>Whether the log was ever replaced, even if it was brought back.</summary>
    public bool WasReplaced { get; private set; }

    /// <summary>When the log was last brought back, in microseconds; null if it never was.</summary>
    public long? BackAtUs { get; private set; }

    /// <summary>Whether a fault changed what was durable, so that the node may have lost a part of its log.</summary>
    public bool IsTouched { get; private set; }

    /// <summary>Returns a copy of the present slots.</summary>
    public LogCopy Copy() => new(_files is null
        ? [.. _slots.Select(slot => (slot, _durable[slot]!.ToArray()))]
        : [.. _files.ReadAll().Select(static image => (image.Slot, image.Bytes.ToArray()))]);

    /// <summary>Replaces the node's slots, which are kept elsewhere. The process must be down.</summary>
    /// <param name="by">The slots.</param>
    /// <param name="fault">The fault that does it. Faults overlap: only the last one decides whether the node's own
    /// slots are restored.</param>
    public void Replace(LogCopy by, object fault)
    {
        ArgumentNullException.ThrowIfNull(by);
        _replacedBy = fault;
        Unmount();
        if (_original is null)
        {
            (_original, _wasTouched) = (Copy(), IsTouched);
            _originalFlips = [.. _flipped];
        }

        Fill(by);
        (IsReplaced, WasReplaced, IsTouched) = (true, true, true);
        _world.Trace($"node {Address}: its log is replaced by {by.Slots.Count} slots up to epoch {by.NewestEpoch}");
    }

    /// <summary>Restores the node's own slots. The process must be down.</summary>
    public void BringBack()
    {
        Invariant.Require(_original is not null);
        Unmount();
        Fill(_original);
        _flipped.UnionWith(_originalFlips);
        (_original, IsReplaced, IsTouched) = (null, false, _wasTouched);
        BackAtUs = _world.NowUs;
        _world.Trace($"node {Address}: the log is back");
    }

    /// <summary>Discards the node's own slots.</summary>
    public void LoseOriginal() => _original = null;

    /// <summary>Moves the slots to a place where nothing overwrites them, since the node begins a new log.</summary>
    public void SetAside()
    {
        (_original, IsReplaced) = (null, false);
        Fill(LogCopy.Empty);
        _world.Trace($"node {Address}: the log is set aside");
    }

    /// <summary>Makes all writes durable, and drops pending syncs.</summary>
    private void Unmount()
    {
        Invariant.Require(_host.State == Kernel.HostState.Down);
        _life++;
        _syncs.Clear();
        (_lastSyncEndUs, _lastSlowSyncEndUs) = (0, 0);
        MakeDurable(_pieces.Count);
    }

    private void Fill(LogCopy copy)
    {
        Invariant.Require(_pieces.Count == 0);
        foreach (var slot in _slots)
        {
            (_cached[slot], _durable[slot], _prepared[slot]) = (null, null, 0);
        }

        _slots.Clear();
        ForgetWrites();
        _files?.Wipe();
        foreach (var (slot, bytes) in copy.Slots)
        {
            if (_files is not null)
            {
                _files.Restore(slot, bytes);
                continue;
            }

            _cached[slot] = _world.Memory.LendZeroed(_options.SegmentBytes);
            _durable[slot] = _world.Memory.LendZeroed(_options.SegmentBytes);
            bytes.CopyTo(_cached[slot].AsSpan());
            bytes.CopyTo(_durable[slot].AsSpan());
            _slots.Add(slot);
        }
    }
}
