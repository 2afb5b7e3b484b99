namespace TimeMachine.Simulation.Disk;

/// <content>Snapshots that are removed, or restored from a copy, while the process is down.</content>
public sealed partial class SimCheckpointDisk
{
    private RowCopy? _original;
    private object? _replacedBy;
    private bool _wasTouched;

    /// <summary>Whether a part of the disk's data is kept elsewhere, so that its snapshots cannot be
    /// replaced.</summary>
    public bool IsFixed { get; set; }

    /// <summary>Whether the snapshots of the disk's node are elsewhere, and the node has written nothing
    /// since.</summary>
    public bool CanBringBack => _original is not null;

    /// <summary>Returns whether this fault was the last to replace the snapshots, and they can be restored.</summary>
    public bool CanBringBackAfter(object fault) => CanBringBack && _replacedBy == fault;

    /// <summary>Whether the snapshots were replaced, and no process has started with them since.</summary>
    public bool IsReplaced { get; private set; }

    /// <summary>Whether a fault changed what was durable.</summary>
    public bool IsTouched { get; private set; }

    /// <summary>Returns a copy of the present snapshots.</summary>
    public RowCopy Copy() => new(_snapshots.ToDictionary());

    /// <summary>Replaces the node's snapshots, which are kept elsewhere. The process must be down.</summary>
    /// <param name="by">The snapshots.</param>
    /// <param name="fromKey">Snapshots below stay.</param>
    /// <param name="fault">The fault that does it. Faults overlap: only the last one decides whether the node's own
    /// snapshots are restored.</param>
    public void Replace(RowCopy by, long fromKey, object fault)
    {
        ArgumentNullException.ThrowIfNull(by);
        _replacedBy = fault;
        Invariant.Require(_host.State == Kernel.HostState.Down && _pending.Count == 0);
        (var original, _wasTouched) = (_original ?? Copy(), _wasTouched || IsTouched);
        Fill(by, fromKey);
        (_original, IsReplaced, IsTouched) = (original, true, true);
        _world.Trace($"node {Address}: its rows are replaced by {by.Snapshots.Count} snapshots");
    }

    /// <summary>Restores the node's own snapshots. The process must be down.</summary>
    public void BringBack()
    {
        Invariant.Require(_original is not null);
        Fill(_original, 0);
        (_original, IsReplaced, IsTouched) = (null, false, _wasTouched);
        _world.Trace($"node {Address}: the rows are back");
    }

    /// <summary>Discards the node's own snapshots.</summary>
    public void LoseOriginal() => _original = null;

    /// <summary>Notes that a process has started with the present snapshots, and has detected any loss.</summary>
    public void NoteStarted() => IsReplaced = false;

    private void Fill(RowCopy copy, long fromKey)
    {
        foreach (var key in _snapshots.Keys.Where(key => key >= fromKey).ToList())
        {
            _snapshots.Remove(key);
        }

        foreach (var (key, snapshot) in copy.Snapshots.Where(pair => pair.Key >= fromKey))
        {
            _snapshots[key] = snapshot;
        }
    }
}
