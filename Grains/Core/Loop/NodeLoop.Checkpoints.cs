using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <content>Runs checkpoints and closes stores. Checkpoints that find the disk full or
/// unavailable are retried.</content>
public sealed partial class NodeLoop
{
    private const int MaintainEveryMs = 1_000;
    private readonly Dictionary<GroupId, LogIndex> _checkpoints = [];
    private readonly Dictionary<GroupId, IReplicaStore> _running = [];
    private readonly Dictionary<IReplicaStore, (GroupId Group, ReplicaId Replica)> _closing = [];
    private MonoMs _maintainAt;

    /// <summary>How many checkpoints failed because the disk was full.</summary>
    public int CheckpointsWithoutRoom { get; private set; }

    /// <summary>Returns the applied index of a group's last durable checkpoint.</summary>
    public LogIndex CheckpointOf(GroupId group) => _checkpoints.GetValueOrDefault(group);

    /// <summary>Returns the files of a group's rows; null if it has no intact replica here.</summary>
    internal IStoreFiles? FilesOf(GroupId group) =>
        Core.Find(group) is { IsDamaged: false } ? _stores.GetValueOrDefault(group)?.Files : null;

    /// <summary>Runs in the background.</summary>
    private void RunCheckpoint(GroupId group, IReplicaStore store)
    {
        try
        {
            store.RunCheckpoint();
            _background.Post(() => EndCheckpoint(group, store));
        }
        catch (DiskFullException)
        {
            _background.Post(() => DelayCheckpoint(group, store));
        }
        catch (DiskUnavailableException failure)
        {
            _background.Post(() => RepeatCheckpoint(group, store, failure));
        }
        catch (RowsDamagedException)
        {
            _background.Post(() => FailCheckpoint(group, store));
        }
    }

    private void EndCheckpoint(GroupId group, IReplicaStore store)
    {
        if (EndRunning(group, store))
        {
            _checkpoints[group] = store.EndCheckpoint();
            Core.OnCheckpointEnded(group, _checkpoints[group], Now);
        }
    }

    private void DelayCheckpoint(GroupId group, IReplicaStore store)
    {
        if (EndRunning(group, store))
        {
            FindNoRoom(group);
        }
    }

    private void RepeatCheckpoint(GroupId group, IReplicaStore store, Exception failure)
    {
        if (EndRunning(group, store))
        {
            NoteDiskError(group, failure);
            CheckpointLater(group);
        }
    }

    private void FailCheckpoint(GroupId group, IReplicaStore store)
    {
        if (EndRunning(group, store))
        {
            LoseRows(group);
        }
    }

    private void BeginCheckpoints()
    {
        // Losing a replica removes its group from the list.
        foreach (var group in _output.Checkpoints.ToArray())
        {
            if (Core.Find(group) is not { IsDamaged: false } replica)
            {
                continue;
            }

            try
            {
                replica.WriteCheckpoint();
                var jobs = replica.Machine as JobStateMachine;
                var store = _stores[group];
                var freshBytes = replica.Store.FreshBytes;
                store.BeginCheckpoint(replica.Point.Index, jobs?.PurgeFilter ?? default, jobs?.StoredBytes ?? 0);
                Core.OnCheckpointBegun(group, freshBytes - replica.Store.FreshBytes, replica.Store.FreshBytes);
                _running.Add(group, store);
                _background.Run(BackgroundKind.Checkpoints, () => RunCheckpoint(group, store));
            }
            catch (DiskFullException)
            {
                FindNoRoom(group);
            }
            catch (RowsDamagedException)
            {
                // Writing the counters reads their rows.
                LoseRows(group);
            }
        }
    }

    /// <summary>Runs once a second.</summary>
    private void MaintainStores()
    {
        if (Now < _maintainAt)
        {
            return;
        }

        _maintainAt = Now + MaintainEveryMs;
        Core.IndexBytes = _rows.IndexBytes;
        if (Core.IsIndexFull != _rows.IsIndexFull)
        {
            Core.IsIndexFull = !Core.IsIndexFull;
            _observer.OnIndexFull(Core.IsIndexFull);
        }

        if (Core.IsTenantMemoryFull)
        {
            _observer.OnTenantMemoryFull();
        }

        var isOnlyCopy = Core.Engine.Groups.All(static raft => raft.Configuration.IsOnlyVoter(raft.Self));
        _rows.Configure(isOnlyCopy);
        RevertAgain();
        NoteLogAgain();
        DeleteReplaced();
    }

    private void FindNoRoom(GroupId group)
    {
        CheckpointsWithoutRoom++;
        CheckpointLater(group);
    }

    private void CheckpointLater(GroupId group) => Core.OnCheckpointEnded(group, CheckpointOf(group), Now);

    /// <summary>Records that a store's checkpoint is no longer running.</summary>
    /// <returns>False if the group no longer uses this store.</returns>
    private bool EndRunning(GroupId group, IReplicaStore store)
    {
        if (_running.GetValueOrDefault(group) == store)
        {
            _running.Remove(group);
        }

        if (_closing.Remove(store, out var closed))
        {
            Delete(closed.Group, closed.Replica, store);
            return false;
        }

        CloseLostRows(group);
        FinishWaitingInstall(group);
        return _stores.GetValueOrDefault(group) == store;
    }

    /// <summary>Closes an ended replica's store as soon as no checkpoint runs on it, and removes its files.</summary>
    private void Close(GroupId group, ReplicaId replica)
    {
        if (!_stores.Remove(group, out var store))
        {
            DeleteOnceEnded(group, replica);
        }
        else if (_running.GetValueOrDefault(group) == store)
        {
            _running.Remove(group);
            _closing.Add(store, (group, replica));
        }
        else
        {
            Delete(group, replica, store);
        }
    }

    private void Delete(GroupId group, ReplicaId replica, IReplicaStore store)
    {
        store.Dispose();
        DeleteOnceEnded(group, replica);
    }
}
