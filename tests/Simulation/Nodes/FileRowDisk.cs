using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Rows;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The product's own job stores, on an in-memory file system that simulates crashes exactly.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The small cache is freed by its finalizer after the run.")]
internal sealed class FileRowDisk(StoredReplicas stored, ulong seed) : ISimRowDisk
{
    private const string Root = "/store";
    private const int CutOperationsMax = 80;
    private static readonly MemoryRowStore Elsewhere = new();
    private readonly JobStoreOptions _options = new()
    {
        BlockKib = 4,
        SegmentKibMin = 2,
        MergeSegmentsMin = 2 + (int)(seed % 5),
        SparseStep = 16,
    };

    private readonly StoreResources _shared = new(new StoreLimits { CacheBytesMax = 16_384L << (int)(seed % 6) });
    private readonly List<IDisposable> _open = [];
    private SimFileSystem _files = new() { BeforeAny = stored.Errors.MeetFile };
    private SplitMix64 _draws = new(seed);

    /// <inheritdoc/>
    public bool IsCheckedWhenOpened => true;

    private RowDisk Disk => new(_files, Root, _options, _shared);

    /// <inheritdoc/>
    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List() => Disk.List();

    /// <inheritdoc/>
    public IReplicaStore Open(GroupId group, ReplicaId replica)
    {
        // A start needs a little room for each replica; without it, it would wait.
        SetFull(isFull: false);
        if (stored.IsDamaged(group, replica))
        {
            FlipOne($"{Root}/{group.Value}-{replica.Value:x16}");
        }

        var store = new Store(this, group, replica, (ReplicaStore)Disk.Open(group, replica));
        try
        {
            using var rows = store.Snapshot();
            while (rows.TryRead(out _))
            {
                // Each row's checksum is verified: the nemesis damages no second replica while this one is in doubt.
            }

            return store;
        }
        catch (RowsDamagedException)
        {
            store.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Delete(GroupId group, ReplicaId replica)
    {
        stored.Delete(group, replica);
        Disk.Delete(group, replica);
    }

    /// <inheritdoc/>
    public void SetAside(GroupId group, ReplicaId replica)
    {
        Disk.SetAside(group, replica);
        stored.Delete(group, replica);
    }

    /// <inheritdoc/>
    public IReadOnlyList<GroupId> ListSetAside() => Disk.ListSetAside();

    /// <inheritdoc/>
    public void DeleteSetAside(GroupId group) => Disk.DeleteSetAside(group);

    /// <inheritdoc/>
    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica)
    {
        SetFull(stored.IsFull);
        return new Install(this, group, replica, Disk.BeginInstall(group, replica));
    }

    /// <inheritdoc/>
    public LogIndex? DurableIndexOf(GroupId group, ReplicaId replica) => null;

    /// <inheritdoc/>
    public Func<bool>? FlipCold(GroupId group, ReplicaId replica)
    {
        var generations = _files.Directories($"{Root}/{group.Value}-{replica.Value:x16}");
        var heads = generations.SelectMany(_files.Files)
            .Where(static path => path.EndsWith(".head.z", StringComparison.Ordinal));
        if (generations.Count != 1 || heads.MaxBy(path => _files.Content(path).Length) is not { } file)
        {
            return null;
        }

        _files.Flip(file, _draws.Below(_files.Content(file).Length), (int)_draws.Below(8));
        return () => _files.FileExists(file);
    }

    /// <inheritdoc/>
    public void CutShort(Action work)
    {
        var left = _draws.Between(1, CutOperationsMax);
        _files.Before = (operation, path) =>
        {
            if (operation != SimFileOperation.Read && --left <= 0)
            {
                _files.Kill();
                throw new IOException($"crash at {operation} of {path}");
            }
        };
        Try(work);
        _files.Before = null;
    }

    /// <inheritdoc/>
    public void Crash(CrashKind kind)
    {
        _files.Kill();
        foreach (var open in _open.ToList())
        {
            Try(open.Dispose);
        }

        _open.Clear();
        _files.Restart(kind, ref _draws);
    }

    /// <inheritdoc/>
    public void Wipe() => _files = new SimFileSystem { BeforeAny = stored.Errors.MeetFile };

    /// <summary>Runs work that may fail because its process was killed.</summary>
    private static void Try(Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is IOException or RowsDamagedException)
        {
            return;
        }
    }

    private void SetFull(bool isFull) => _files.CapacityBytes = isFull ? _files.UsedBytes : long.MaxValue;

    private void FlipOne(string path)
    {
        var files = _files.Directories(path).Append(path).SelectMany(_files.Files).ToList();
        files.RemoveAll(file => _files.Content(file).Length == 0);
        if (files.Count > 0)
        {
            var file = files[(int)_draws.Below(files.Count)];
            _files.Flip(file, _draws.Below(_files.Content(file).Length), (int)_draws.Below(8));
        }
    }

    /// <summary>A store that the nemesis can damage and whose disk it can fill.</summary>
    private sealed class Store : IReplicaStore
    {
        private readonly FileRowDisk _disk;
        private readonly GroupId _group;
        private readonly ReplicaId _replica;
        private readonly ReplicaStore _store;

        public Store(FileRowDisk disk, GroupId group, ReplicaId replica, ReplicaStore store)
        {
            (_disk, _group, _replica, _store) = (disk, group, replica, store);
            disk._open.Add(this);
            Settle();
        }

        public IRowStore Rows => _store.Rows;

        public IStoreFiles Files => _store.Rows.Files;

        public void BeginCheckpoint(LogIndex index, PurgeFilter filter, long jobBytes)
        {
            _disk.SetFull(_disk.Stored.IsFull);
            _store.BeginCheckpoint(index, filter, jobBytes);
            Settle();
        }

        public void RunCheckpoint()
        {
            _disk.SetFull(_disk.Stored.IsFull);
            _store.RunCheckpoint();
            Mark();
        }

        public LogIndex EndCheckpoint() => _store.EndCheckpoint();

        public IRowSnapshot Snapshot()
        {
            var rows = _store.Rows.Snapshot();
            Settle();
            return rows;
        }

        public void Dispose()
        {
            _disk._open.Remove(this);
            _store.Dispose();
        }

        /// <summary>Notes that there are durable rows, which the nemesis may damage.</summary>
        public void Mark() => _disk.Stored.Put(_group, new StoredReplica(_replica, Elsewhere));

        /// <summary>Waits until ZoneTree's own thread has prepared the next segment: a run must not depend on its
        /// timing.</summary>
        private void Settle()
        {
            var field = typeof(RowTree).GetField("_tree", BindingFlags.Instance | BindingFlags.NonPublic)!;
            var tree = field.GetValue(_store.Rows)!;
            var wait = tree.GetType().GetMethod(
                "WaitForNextMutableSegment", BindingFlags.Instance | BindingFlags.NonPublic);
            Invariant.Require(wait is not null);
            wait.Invoke(tree, null);
        }
    }

    private sealed class Install : IReplicaInstall
    {
        private readonly FileRowDisk _disk;
        private readonly GroupId _group;
        private readonly ReplicaId _replica;
        private readonly IReplicaInstall _install;

        public Install(FileRowDisk disk, GroupId group, ReplicaId replica, IReplicaInstall install)
        {
            (_disk, _group, _replica, _install) = (disk, group, replica, install);
            disk._open.Add(this);
        }

        public bool IsWhole => _install.IsWhole;

        public ErrorCode Take(ReadOnlySpan<byte> part)
        {
            _disk.SetFull(_disk.Stored.IsFull);
            return _install.Take(part);
        }

        public IReplicaStore? Finish()
        {
            _disk.SetFull(_disk.Stored.IsFull);
            if (_install.Finish() is not ReplicaStore finished)
            {
                return null;
            }

            var store = new Store(_disk, _group, _replica, finished);
            store.Mark();
            return store;
        }

        public void Revert()
        {
            _disk.SetFull(_disk.Stored.IsFull);
            _install.Revert();
        }

        public void DeleteBefore() => _install.DeleteBefore();

        public void Dispose()
        {
            _disk._open.Remove(this);
            _install.Dispose();
        }
    }

    private StoredReplicas Stored => stored;
}
