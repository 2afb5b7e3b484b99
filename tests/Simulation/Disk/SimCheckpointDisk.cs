using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Disk;

/// <summary>What a read of a snapshot finds.</summary>
public enum SnapshotStatus
{
    /// <summary>No such snapshot.</summary>
    Missing = 1,

    /// <summary>The snapshot is whole.</summary>
    Ok = 2,

    /// <summary>The snapshot exists but is unreadable: its checksums fail.</summary>
    Damaged = 3,
}

/// <summary>Durable named snapshots, each replaced as a whole: a crash leaves the old one or the new one, never a
/// mixture.</summary>
/// <remarks>Snapshots are immutable objects kept by reference. Writes end in the order they were asked for.</remarks>
public sealed partial class SimCheckpointDisk : IEventTarget
{
    private readonly World _world;
    private readonly SimHost _host;
    private readonly CheckpointDiskOptions _options;
    private readonly SortedDictionary<long, StoredSnapshot> _snapshots = [];
    private readonly Queue<PendingSnapshot> _pending = new();
    private long _lastEndUs;
    private int _life;

    internal SimCheckpointDisk(World world, SimHost host, in CheckpointDiskOptions options)
    {
        _world = world;
        _host = host;
        _options = options;
    }

    /// <inheritdoc/>
    public int Address => _host.Address;

    /// <summary>Whether no snapshot can be written; deletes still work.</summary>
    public bool IsFull { get; set; }

    /// <summary>No write that is requested from now on ends before this time, in microseconds.</summary>
    public long StalledUntilUs { get; set; }

    /// <summary>The keys of all durable snapshots, ascending.</summary>
    public IReadOnlyCollection<long> Keys => _snapshots.Keys;

    /// <summary>Whether there is nothing on the disk: a first start, or one after a wipe.</summary>
    public bool IsEmpty => _snapshots.Count == 0;

    /// <summary>Asks for a snapshot to be made durable; the end comes as
    /// <see cref="ISimProcess.OnSyncDone"/>.</summary>
    /// <param name="key">The name.</param>
    /// <param name="snapshot">An immutable object.</param>
    /// <param name="snapshotBytes">Its size, on which the duration of the write depends.</param>
    /// <param name="token">Given back with the end.</param>
    public void Put(long key, object snapshot, long snapshotBytes, long token)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        Ask(new PendingSnapshot(key, snapshot, token, _host.Life), snapshotBytes);
    }

    /// <summary>Makes a snapshot durable at once.</summary>
    public void PutNow(long key, object snapshot)
    {
        _original = null;
        _snapshots[key] = new StoredSnapshot(snapshot, IsDamaged: false);
    }

    /// <summary>Removes a snapshot at once.</summary>
    public void DeleteNow(long key)
    {
        _original = null;
        _snapshots.Remove(key);
    }

    /// <summary>Asks for a snapshot to be removed; the end comes as <see cref="ISimProcess.OnSyncDone"/>.</summary>
    public void Delete(long key, long token) => Ask(new PendingSnapshot(key, null, token, _host.Life), 0);

    /// <summary>Reads a durable snapshot.</summary>
    public SnapshotStatus Read(long key, out object? snapshot)
    {
        snapshot = null;
        if (!_snapshots.TryGetValue(key, out var stored))
        {
            return SnapshotStatus.Missing;
        }

        snapshot = stored.IsDamaged ? null : stored.Snapshot;
        return stored.IsDamaged ? SnapshotStatus.Damaged : SnapshotStatus.Ok;
    }

    /// <summary>Returns whether a snapshot exists but is unreadable.</summary>
    public bool IsDamaged(long key) => _snapshots.TryGetValue(key, out var stored) && stored.IsDamaged;

    /// <summary>Damages one durable snapshot at or above a key, so that it becomes unreadable.</summary>
    /// <param name="fromKey">Snapshots below this key are not damaged, for example a node's identity.</param>
    /// <returns>False when there is none.</returns>
    public bool TryDamageOne(long fromKey)
    {
        long[] keys = [.. _snapshots.Keys.Where(key => key >= fromKey)];
        if (keys.Length == 0)
        {
            return false;
        }

        var key = keys[_world.Draws.Disk.Index(keys.Length)];
        _snapshots[key] = _snapshots[key] with { IsDamaged = true };
        IsTouched = true;
        _world.Count(DiskCounters.CheckpointDamaged);
        _world.Trace($"node {Address} has snapshot {key} damaged");
        return true;
    }

    /// <inheritdoc/>
    public void OnEvent(in SimEvent simEvent)
    {
        if (simEvent.Guard != _life)
        {
            return;
        }

        var ended = _pending.Dequeue();
        var isRefused = IsFull && ended.Snapshot is not null;
        if (!isRefused)
        {
            Store(in ended);
        }

        var kind = isRefused ? SimHost.SyncFull : SimHost.SyncOk;
        _host.OnEvent(new SimEvent(simEvent.TimeUs, kind, ended.HostLife, ended.Token, this));
    }

    internal void Crash()
    {
        // Snapshots are replaced in the order of the requests: some of the first may be durable, although this was not
        // reported.
        _life++;
        _lastEndUs = 0;
        var through = _pending.Count == 0 ? 0 : _world.Draws.Disk.Index(_pending.Count + 1);
        for (var i = 0; i < through && !IsFull; i++)
        {
            var pending = _pending.Dequeue();
            Store(in pending);
        }

        if (_pending.Count > 0)
        {
            _world.Count(DiskCounters.CheckpointLost);
        }

        _pending.Clear();
    }

    internal void Wipe()
    {
        _life++;
        _lastEndUs = 0;
        _pending.Clear();
        _snapshots.Clear();
        (_original, IsReplaced, IsTouched) = (null, false, false);
    }

    private void Ask(PendingSnapshot pending, long snapshotBytes)
    {
        if (_host.IsDying)
        {
            return;
        }

        var tookUs = _options.WriteUs + _world.Draws.Disk.LongTail(_options.WriteJitterUs)
            + (snapshotBytes / 1_024 * _options.MicrosPerKib);
        _lastEndUs = Math.Max(Math.Max(_lastEndUs, StalledUntilUs), _world.NowUs) + tookUs;
        _pending.Enqueue(pending);
        _world.ScheduleEvent(this, new SimEvent(_lastEndUs, 0, _life, pending.Token, null));
    }

    private void Store(in PendingSnapshot pending)
    {
        _original = null;
        if (pending.Snapshot is null)
        {
            _snapshots.Remove(pending.Key);
        }
        else
        {
            _snapshots[pending.Key] = new StoredSnapshot(pending.Snapshot, IsDamaged: false);
        }
    }

    private readonly record struct PendingSnapshot(long Key, object? Snapshot, long Token, int HostLife);
}
