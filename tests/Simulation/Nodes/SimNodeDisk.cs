using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The identity and the log of a simulated node. Syncs and new slots take time, as on a machine.</summary>
internal sealed class SimNodeDisk(SimRun run, SimNode node) : INodeDisk
{
    /// <summary>The sync before the log is read.</summary>
    public const long BootSync = long.MaxValue;

    private const long IdentityKey = 1;
    private SlotChecker _slots = new(run.World);
    private bool _isSyncing;
    private long _newestWritten;
    private long _newestSynced;

    /// <summary>The identity as it was read or written last.</summary>
    public NodeIdentity Identity { get; private set; } = new(0, IsFormed: false);

    /// <inheritdoc/>
    public bool HasData => Log.ReadAll().Count > 0 || !node.Host.CheckpointDisk.IsEmpty;

    private SimLogDisk Log => node.Host.LogDisk;

    private PassingErrors Errors => node.Host.DiskErrors;

    /// <summary>Starts a process: syncs what its predecessor wrote before it is read.</summary>
    public void Start()
    {
        _isSyncing = false;
        _newestWritten = 0;
        _newestSynced = 0;
        _slots = new SlotChecker(run.World);
        Log.Sync(BootSync);
    }

    /// <summary>Begins a new disk, which has no record of a log. The old tag is kept, so that no other disk gets it.
    /// </summary>
    public void Forget() => Identity = Identity with { LogEpoch = 0 };

    /// <inheritdoc/>
    public NodeIdentity? ReadIdentity(out bool exists)
    {
        Errors.Meet(DiskUses.Identity);
        exists = node.Host.CheckpointDisk.Read(IdentityKey, out var snapshot) != SnapshotStatus.Missing;
        Identity = snapshot as NodeIdentity ?? Identity;
        return snapshot as NodeIdentity;
    }

    /// <inheritdoc/>
    public void WriteIdentity(NodeIdentity identity)
    {
        Errors.Meet(DiskUses.Identity);
        node.Host.CheckpointDisk.PutNow(IdentityKey, identity);
        Identity = identity;
    }

    /// <inheritdoc/>
    public ILogImages ReadLog()
    {
        Errors.Meet(DiskUses.Recovery);
        return new LogImages(Log.ReadAll());
    }

    /// <inheritdoc/>
    public void SetLogAside()
    {
        Errors.Meet(DiskUses.Removal);
        node.NoteNewLog();
        _slots = new SlotChecker(run.World);
        Log.SetAside();
    }

    /// <inheritdoc/>
    public bool TryPrepareNow(int slot)
    {
        Errors.Meet(DiskUses.LogWrite);
        return Log.TryPrepare(slot);
    }

    /// <inheritdoc/>
    public void Prepare(int slot)
    {
        Errors.Meet(DiskUses.LogWrite);
        var options = run.Swarm.LogDisk;
        var tookUs = options.SyncUs + run.World.Draws.Disk.LongTail(options.SyncJitterUs);
        var stalledUs = Math.Max(0, Log.StalledUntilUs - run.World.NowUs);
        node.Host.Work(stalledUs + tookUs, SimNode.PrepareWork, slot);
    }

    /// <inheritdoc/>
    public void Write(LogBatch batch)
    {
        Errors.Meet(DiskUses.LogWrite);
        _slots.OnWritten(batch);
        for (var i = 0; i < batch.Operations.Count; i++)
        {
            var operation = batch.Operations[i];
            Log.Write(operation.Slot, operation.Offset, operation.Bytes.Span);
        }

        node.CrashIf(CrashPoint.BeforeSync);
        _newestWritten = batch.Number;
        node.NoteWritten(batch.Number);
        SyncWritten();
    }

    /// <summary>Notes that a sync has ended.</summary>
    public void EndSync(long batch)
    {
        _isSyncing = false;
        _newestSynced = batch;
        _slots.OnSynced(batch);
        SyncWritten();
    }

    /// <inheritdoc/>
    public bool TryRead(in LogLocation location, Span<byte> into)
    {
        Errors.Meet(DiskUses.LogRead);
        run.World.Count(NodeCounters.DiskReads);
        return Log.TryRead(location.Slot, location.Offset, into[..location.Length]);
    }

    /// <summary>Starts the next sync. Only one runs at a time, as in a writer thread; batches written meanwhile share
    /// the next one.</summary>
    private void SyncWritten()
    {
        if (!_isSyncing && _newestWritten > _newestSynced)
        {
            _isSyncing = true;
            Log.Sync(_newestWritten);
        }
    }

    private sealed record LogImages(IReadOnlyList<SegmentImage> All) : ILogImages
    {
        public void Dispose()
        {
            // The slots stay where they are.
        }
    }
}
