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

    /// <summary>Replicas whose rows are found damaged at the next checkpoint.</summary>
    public HashSet<ReplicaId> Damaged { get; } = [];

    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List() => [.. _durable.Keys];

    public IReplicaStore Open(GroupId group, ReplicaId replica)
    {
        _durable.TryAdd((group, replica), new MemoryRowStore());
        return new Store(_durable[(group, replica)].Clone(), rows => _durable[(group, replica)] =
            Damaged.Contains(replica) ? throw new RowsDamagedException("the test has damaged them") : rows);
    }

    public void Delete(GroupId group, ReplicaId replica) => _durable.Remove((group, replica));

    public void SetAside(GroupId group, ReplicaId replica)
    {
        Delete(group, replica);
        _setAside.Add(group);
    }

    public IReadOnlyList<GroupId> ListSetAside() => [.. _setAside.Distinct()];

    public void DeleteSetAside(GroupId group) => _setAside.RemoveAll(other => other == group);

    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica) =>
        new Install(_durable[(group, replica)], rows => _durable[(group, replica)] = rows);

    private sealed class Store(MemoryRowStore rows, Action<MemoryRowStore> save) : IReplicaStore
    {
        private (LogIndex Index, MemoryRowStore Rows) _begun;

        public IRowStore Rows => rows;

        public void BeginCheckpoint(LogIndex index, PurgeFilter filter, long jobBytes) =>
            _begun = (index, rows.SetAside());

        public void RunCheckpoint() => save(_begun.Rows);

        public LogIndex EndCheckpoint() => _begun.Index;

        public IRowSnapshot Snapshot() => new Copy(new StoreRows(rows.Clone()));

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

    private sealed class Install(MemoryRowStore before, Action<MemoryRowStore> save) : IReplicaInstall
    {
        private readonly MemoryRowStore _rows = new();

        public bool IsWhole => Reader.IsWhole;

        private SnapshotReader Reader => field ??= new SnapshotReader(_rows);

        public ErrorCode Take(ReadOnlySpan<byte> part) => Reader.Take(part);

        public IReplicaStore? Finish()
        {
            save(_rows.Clone());
            return new Store(_rows, save);
        }

        public void Revert() => save(before);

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
