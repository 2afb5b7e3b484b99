using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The rows as a node's loop sees them: each use may meet a passing error, and each deletion is checked.
/// </summary>
/// <param name="inner">The rows.</param>
/// <param name="errors">Decides what fails.</param>
/// <param name="deletions">Learns what is durable.</param>
/// <param name="isCreating">Whether a deletion makes room for a replica that the group's leader wants.</param>
internal sealed class FailingRowDisk(
    ISimRowDisk inner, PassingErrors errors, DeletionChecker deletions, Func<bool> isCreating) : ISimRowDisk
{
    /// <summary>Whether the next snapshot fails with a transient error. Random faults rarely hit a snapshot.
    /// </summary>
    public bool FailsNextSnapshot { get; set; }

    public required InstallChecker Installs { get; init; }

    public required ColdFiles Cold { get; init; }

    /// <summary>Reports a rule and a text.</summary>
    public required Action<string, string> Violate { get; init; }

    public bool IsCheckedWhenOpened => inner.IsCheckedWhenOpened;

    public LogIndex? DurableIndexOf(GroupId group, ReplicaId replica) => inner.DurableIndexOf(group, replica);

    public void CutShort(Action work) => inner.CutShort(work);

    public void Crash(CrashKind kind) => inner.Crash(kind);

    public void Wipe()
    {
        inner.Wipe();
        deletions.Forget();
        Cold.Forget();
    }

    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List()
    {
        errors.Meet(DiskUses.Opening);
        return inner.List();
    }

    public IReadOnlyList<GroupId> ListSetAside()
    {
        errors.Meet(DiskUses.Opening);
        return inner.ListSetAside();
    }

    public IReplicaStore Open(GroupId group, ReplicaId replica)
    {
        errors.Meet(DiskUses.Opening);
        Installs.OnOpened(group, replica);
        Cold.ReadIfMarked(group, replica);
        return Watch(inner.Open(group, replica), group, replica);
    }

    public void NoteDamage(GroupId group, ReplicaId replica) => Cold.Mark(group, replica);

    public void Delete(GroupId group, ReplicaId replica)
    {
        errors.Meet(DiskUses.Removal);
        if (!isCreating())
        {
            deletions.CheckDelete(group, replica);
        }

        inner.Delete(group, replica);
        Cold.OnRemoved(group, replica);
    }

    public void SetAside(GroupId group, ReplicaId replica)
    {
        errors.Meet(DiskUses.Removal);
        inner.SetAside(group, replica);
        Cold.OnRemoved(group, replica);
        deletions.OnSetAside(group, replica);
    }

    public void DeleteSetAside(GroupId group)
    {
        errors.Meet(DiskUses.Removal);
        deletions.CheckDeleteSetAside(group);
        inner.DeleteSetAside(group);
    }

    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica)
    {
        errors.Meet(DiskUses.Snapshot);
        return new Install(this, inner.BeginInstall(group, replica), group, replica);
    }

    private Store Watch(IReplicaStore store, GroupId group, ReplicaId replica)
    {
        using (errors.Disarm())
        {
            var hasPoint = AppliedPoint.TryRead(store.Rows, out var point);
            deletions.OnDurable(group, replica, hasPoint ? point.Index : default);
        }

        return new Store(this, store, group, replica, index => deletions.OnDurable(group, replica, index));
    }

    private void Meet(DiskUses use) => errors.Meet(use);

    /// <summary>Fails as a merge of the product's store does.</summary>
    private void MeetMerge(DiskUses use)
    {
        try
        {
            errors.Meet(use);
        }
        catch (PassingErrorException error)
        {
            throw new DiskUnavailableException(error.Message, error);
        }
    }

    private sealed class Store(
        FailingRowDisk disk, IReplicaStore store, GroupId group, ReplicaId replica, Action<LogIndex> onDurable)
        : IReplicaStore, IRowStore
    {
        private readonly IRowStore _rows = store.Rows;
        private LogIndex? _checkpoint;

        public IRowStore Rows => this;

        public IStoreFiles Files { get; } = disk.Cold.FilesOf(group, replica, store.Files);

        public long FreshBytes => _rows.FreshBytes;

        public IRowCache? Cache => _rows.Cache;

        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
        {
            disk.Meet(DiskUses.RowRead);
            return _rows.TryGet(key, out value);
        }

        public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
        {
            disk.Meet(DiskUses.RowRead);
            _rows.Scan(from, toExclusive, rowsMax, into);
        }

        public bool ScanPage(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
        {
            disk.Meet(DiskUses.RowRead);
            return _rows.ScanPage(from, toExclusive, rowsMax, into);
        }

        public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => _rows.Put(key, value);

        public void Delete(ReadOnlySpan<byte> key) => _rows.Delete(key);

        public void BeginCheckpoint(LogIndex index, PurgeFilter filter, long jobBytes)
        {
            if (index == _checkpoint)
            {
                // The node would count it as failed, and might refuse new jobs as if its disk were full.
                disk.Violate("checkpoint-repeated", $"group {group} began a second checkpoint at index {index}");
            }

            store.BeginCheckpoint(index, filter, jobBytes);
            disk.Installs.OnCheckpoint(group, replica);
        }

        public void RunCheckpoint()
        {
            disk.Installs.OnWriting(group, replica);
            disk.MeetMerge(DiskUses.Checkpoint);
            store.RunCheckpoint();
        }

        public LogIndex EndCheckpoint()
        {
            var index = store.EndCheckpoint();
            _checkpoint = index;
            onDurable(index);
            return index;
        }

        public IRowSnapshot Snapshot()
        {
            disk.Meet(DiskUses.Snapshot);
            return disk.Cold.Watch(store.Snapshot(), group, replica);
        }

        public void Dispose()
        {
            disk.Meet(DiskUses.None);
            store.Dispose();
        }
    }

    private sealed class Install(FailingRowDisk disk, IReplicaInstall install, GroupId group, ReplicaId replica)
        : IReplicaInstall
    {
        public bool IsWhole => install.IsWhole;

        public ErrorCode Take(ReadOnlySpan<byte> part)
        {
            disk.MeetMerge(DiskUses.Snapshot);
            if (disk.FailsNextSnapshot)
            {
                disk.FailsNextSnapshot = false;
                var error = new PassingErrorException(DiskUses.Snapshot);
                throw new DiskUnavailableException(error.Message, error);
            }

            var result = install.Take(part);
            if (install.IsWhole)
            {
                disk.Installs.OnWhole(group, replica);
            }

            return result;
        }

        public IReplicaStore? Finish()
        {
            disk.MeetMerge(DiskUses.Snapshot);
            disk.Installs.CheckFinish(group, replica);
            return install.Finish() is { } store ? disk.Watch(store, group, replica) : null;
        }

        public void Revert()
        {
            disk.Meet(DiskUses.Snapshot);
            install.Revert();
        }

        public void DeleteBefore()
        {
            disk.Meet(DiskUses.Removal);
            install.DeleteBefore();
            disk.Cold.OnRemoved(group, replica);
        }

        public void Dispose()
        {
            disk.Meet(DiskUses.Removal);
            install.Dispose();
        }
    }
}
