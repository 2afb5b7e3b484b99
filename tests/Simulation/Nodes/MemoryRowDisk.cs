using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Keeps rows in memory. Faster than the product's job stores, with the same states and errors.</summary>
internal sealed class MemoryRowDisk(StoredReplicas stored, TurnMeter meter, SimReads reads) : ISimRowDisk
{
    private readonly List<GroupId> _setAside = [];

    /// <summary>Draws whether a store opens without its search index, as one that was converted from format 1.
    /// </summary>
    public Func<bool>? LacksIndex { get; init; }

    /// <inheritdoc/>
    public bool IsCheckedWhenOpened => false;

    /// <inheritdoc/>
    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List() => stored.List();

    /// <inheritdoc/>
    public IReplicaStore Open(GroupId group, ReplicaId replica)
    {
        if (stored.IsDamaged(group, replica))
        {
            throw new RowsDamagedException($"the snapshot of group {group} is damaged");
        }

        stored.OnOpened(group, replica);
        var rows = stored.Find(group, replica)?.Rows.Clone() ?? new MemoryRowStore();
        if (!group.IsSystem && rows.Count > 0 && LacksIndex?.Invoke() == true)
        {
            DeleteIndex(rows);
        }

        return StoreOf(group, replica, rows);
    }

    /// <inheritdoc/>
    public void Delete(GroupId group, ReplicaId replica) => stored.Delete(group, replica);

    /// <inheritdoc/>
    public void SetAside(GroupId group, ReplicaId replica)
    {
        stored.Delete(group, replica);
        _setAside.Add(group);
    }

    /// <inheritdoc/>
    public IReadOnlyList<GroupId> ListSetAside() => [.. _setAside.Distinct()];

    /// <inheritdoc/>
    public void DeleteSetAside(GroupId group) => _setAside.RemoveAll(other => other == group);

    /// <inheritdoc/>
    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica) =>
        new Install(stored, group, replica, this);

    /// <inheritdoc/>
    public LogIndex? DurableIndexOf(GroupId group, ReplicaId replica)
    {
        if (stored.IsDamaged(group, replica))
        {
            return null;
        }

        return stored.Find(group, replica)?.Index ?? default(LogIndex);
    }

    /// <inheritdoc/>
    public void CutShort(Action work)
    {
        // A snapshot is replaced as a whole or not at all.
    }

    /// <inheritdoc/>
    public void Crash(CrashKind kind)
    {
        // There is only memory.
    }

    /// <inheritdoc/>
    public void Wipe()
    {
        // The snapshots were wiped with the checkpoint disk.
        _setAside.Clear();
    }

    /// <remarks>Format: docs/formats/search.md.</remarks>
    private static void DeleteIndex(MemoryRowStore rows)
    {
        var index = new List<StoredRow>();
        rows.Scan([RowSpace.Index], [RowSpace.Counters + 1], int.MaxValue, index);
        index.ForEach(row => rows.Delete(row.Key.Span));
        rows.Delete([RowSpace.Meta, (byte)'i']);
    }

    private static void RequireRoom(StoredReplicas stored)
    {
        if (stored.IsFull)
        {
            throw new DiskFullException("the simulated disk is full");
        }
    }

    private Store StoreOf(GroupId group, ReplicaId replica, MemoryRowStore rows)
    {
        var metered = new MeteredRows(reads.Cool(group, rows), meter, () => stored.CheckRead(group, replica));
        return new Store(stored, group, replica, rows, metered);
    }

    private sealed class Store(
        StoredReplicas stored, GroupId group, ReplicaId replica, MemoryRowStore rows, IRowStore view) : IReplicaStore
    {
        private (LogIndex Index, MemoryRowStore Rows)? _begun;

        public IRowStore Rows => view;

        public void BeginCheckpoint(LogIndex index, PurgeFilter filter, long jobBytes) =>
            _begun ??= (index, rows.SetAside());

        public void RunCheckpoint()
        {
            RequireRoom(stored);
            stored.Put(group, new StoredReplica(replica, _begun!.Value.Rows));
        }

        public LogIndex EndCheckpoint()
        {
            var index = _begun!.Value.Index;
            _begun = null;
            (view.Cache as ColdRows)?.Evict();
            return index;
        }

        public IRowSnapshot Snapshot()
        {
            RequireRoom(stored);
            return new Copy(new StoreRows(rows.Clone()));
        }

        public void Dispose()
        {
            // Memory only.
        }
    }

    private sealed class Copy(StoreRows rows) : IRowSnapshot
    {
        public bool TryRead(out StoredRow row) => rows.TryRead(out row);

        public void Dispose()
        {
            // Memory only.
        }
    }

    private sealed class Install : IReplicaInstall
    {
        private readonly StoredReplicas _stored;
        private readonly GroupId _group;
        private readonly ReplicaId _replica;
        private readonly MemoryRowDisk _disk;
        private readonly MemoryRowStore _rows = new();
        private readonly SnapshotReader _reader;
        private StoredReplica? _before;

        public Install(StoredReplicas stored, GroupId group, ReplicaId replica, MemoryRowDisk disk)
        {
            (_stored, _group, _replica, _disk) = (stored, group, replica, disk);
            _reader = new SnapshotReader(_rows);
        }

        public bool IsWhole => _reader.IsWhole;

        public ErrorCode Take(ReadOnlySpan<byte> part)
        {
            RequireRoom(_stored);
            return _reader.Take(part);
        }

        public IReplicaStore? Finish()
        {
            if (!IsWhole || !AppliedPoint.TryRead(_rows, out _))
            {
                return null;
            }

            RequireRoom(_stored);
            _before = _stored.Find(_group, _replica);
            _stored.Put(_group, new StoredReplica(_replica, _rows.Clone()));
            return _disk.StoreOf(_group, _replica, _rows);
        }

        public void Revert()
        {
            RequireRoom(_stored);
            if (_before is null)
            {
                _stored.Delete(_group, _replica);
            }
            else
            {
                _stored.Put(_group, _before);
            }
        }

        public void DeleteBefore()
        {
            // The snapshot has replaced it.
        }

        public void Dispose()
        {
            // Memory only.
        }
    }
}
