using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Core.Tests.Recovery;

/// <summary>The last checkpoint of each replica of a node.</summary>
internal sealed class MemoryRowDisk : IRowDisk
{
    private readonly Dictionary<(GroupId Group, ReplicaId Replica), MemoryRowStore> _durable = [];
    private readonly List<GroupId> _setAside = [];

    /// <summary>Replicas whose rows are found damaged at the next start, checkpoint or outgoing snapshot.
    /// </summary>
    public HashSet<ReplicaId> Damaged { get; } = [];

    /// <summary>Replicas whose directories cannot take a snapshot until they are set aside.</summary>
    public HashSet<ReplicaId> Unreadable { get; } = [];

    /// <summary>Whether there is no room for a snapshot.</summary>
    public bool IsFull { get; set; }

    public bool IsIndexFull { get; set; }

    /// <summary>Wraps the rows of each vnode that is opened or installed from now on.</summary>
    public Func<IRowStore, IRowStore> Wrap { get; set; } = static rows => rows;

    /// <summary>Leaves the state of a crash directly after a snapshot from another node has become durable.</summary>
    public void InstallFrom(MemoryRowDisk other, GroupId group) =>
        _durable[KeyOf(group)] = other._durable[other.KeyOf(group)].Clone();

    /// <summary>Copies the checkpoints, which never change.</summary>
    public MemoryRowDisk Clone()
    {
        var clone = new MemoryRowDisk();
        foreach (var (key, rows) in _durable)
        {
            clone._durable[key] = rows;
        }

        return clone;
    }

    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List() => [.. _durable.Keys];

    public IReplicaStore Open(GroupId group, ReplicaId replica)
    {
        Check(replica);
        _durable.TryAdd((group, replica), new MemoryRowStore());
        return new Store(this, (group, replica), _durable[(group, replica)].Clone());
    }

    public void Delete(GroupId group, ReplicaId replica) => _durable.Remove((group, replica));

    public void SetAside(GroupId group, ReplicaId replica)
    {
        Delete(group, replica);
        Damaged.Remove(replica);
        Unreadable.Remove(replica);
        _setAside.Add(group);
    }

    public IReadOnlyList<GroupId> ListSetAside() => [.. _setAside.Distinct()];

    public void DeleteSetAside(GroupId group) => _setAside.RemoveAll(other => other == group);

    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica)
    {
        if (Unreadable.Contains(replica))
        {
            throw new RowsDamagedException("the test has damaged their directory");
        }

        _durable.TryAdd((group, replica), new MemoryRowStore());
        return IsFull ? throw new DiskFullException("the test has filled it") : new Install(this, (group, replica));
    }

    private (GroupId, ReplicaId) KeyOf(GroupId group) => _durable.Keys.Single(key => key.Group == group);

    private void Check(ReplicaId replica)
    {
        if (Damaged.Contains(replica))
        {
            throw new RowsDamagedException("the test has damaged them");
        }
    }

    private sealed class Store(MemoryRowDisk disk, (GroupId Group, ReplicaId Replica) key, MemoryRowStore rows)
        : IReplicaStore
    {
        private (LogIndex Index, MemoryRowStore Rows) _begun;

        public IRowStore Rows => field ??= key.Group.IsSystem ? rows : disk.Wrap(rows);

        public void BeginCheckpoint(LogIndex index, PurgeFilter filter, long jobBytes) =>
            _begun = (index, rows.SetAside());

        public void RunCheckpoint()
        {
            disk.Check(key.Replica);
            disk._durable[key] = _begun.Rows;
        }

        public LogIndex EndCheckpoint() => _begun.Index;

        public IRowSnapshot Snapshot() => new Copy(new StoreRows(rows.Clone()), () => disk.Check(key.Replica));

        public void Dispose()
        {
            // Memory only.
        }
    }

    private sealed class Copy(StoreRows rows, Action check) : IRowSnapshot
    {
        public bool TryRead(out StoredRow row)
        {
            check();
            return rows.TryRead(out row);
        }

        public void Dispose()
        {
            // Memory only.
        }
    }

    private sealed class Install(MemoryRowDisk disk, (GroupId, ReplicaId Replica) key) : IReplicaInstall
    {
        private readonly MemoryRowStore _before = disk._durable[key];
        private readonly MemoryRowStore _rows = new();

        public bool IsWhole => Reader.IsWhole;

        private SnapshotReader Reader => field ??= new SnapshotReader(_rows);

        public ErrorCode Take(ReadOnlySpan<byte> part) => Reader.Take(part);

        public IReplicaStore? Finish()
        {
            disk._durable[key] = _rows.Clone();
            disk.Damaged.Remove(key.Replica);
            return new Store(disk, key, _rows);
        }

        public void Revert() => disk._durable[key] = _before;

        public void DeleteBefore()
        {
            // The snapshot has replaced them.
        }

        public void Dispose()
        {
            // Memory only.
        }
    }
}
