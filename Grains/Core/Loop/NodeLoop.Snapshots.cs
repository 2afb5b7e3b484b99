using System.Linq;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

public sealed partial class NodeLoop
{
    private readonly OutgoingSnapshots _outgoing;
    private readonly Dictionary<GroupId, IncomingSnapshot> _incoming = [];
    private readonly List<IncomingSnapshot> _unreverted = [];

    /// <summary>How many snapshots have replaced a replica's rows.</summary>
    public int SnapshotsInstalled { get; private set; }

    private void TakeSnapshots(EngineOutput engine)
    {
        foreach (var read in engine.ChunkReads)
        {
            _outgoing.ReadChunk(read);
        }

        foreach (var ended in engine.SnapshotsEnded)
        {
            _outgoing.End(ended);
        }

        foreach (var arrival in engine.ChunkArrivals)
        {
            Stage(arrival with { Bytes = arrival.Bytes.ToArray() });
        }
    }

    private void Stage(ChunkArrival arrival)
    {
        if (Core.Engine.Find(arrival.Group) is not { } raft)
        {
            // The replica was lost in this turn.
            return;
        }

        var isKnown = _incoming.TryGetValue(arrival.Group, out var snapshot);
        if (isKnown && snapshot!.Last is not null)
        {
            // The previous snapshot is not installed yet, so the generation of the replica's rows is undecided.
            Core.Engine.OnSnapshotFailed(arrival);
            return;
        }

        if (isKnown && snapshot!.IsTakingPart)
        {
            // Otherwise each new leader would add a part to the queue of a slow disk. The leader repeats this one.
            Core.Engine.OnSnapshotFailed(arrival);
            return;
        }

        if (!isKnown || snapshot!.Id != arrival.SnapshotId || arrival.Offset == 0)
        {
            DropIncoming(arrival.Group);
            snapshot = new IncomingSnapshot(arrival.Group, raft.Self, arrival.SnapshotId);
            _incoming[arrival.Group] = snapshot;
        }

        snapshot.IsTakingPart = true;
        _background.Run(BackgroundKind.Snapshots, () => TakePart(snapshot, arrival));
    }

    /// <summary>Runs in the background.</summary>
    private void TakePart(IncomingSnapshot snapshot, ChunkArrival arrival)
    {
        try
        {
            snapshot.Install ??= _rows.BeginInstall(snapshot.Group, snapshot.Replica);
            var error = snapshot.Install.Take(arrival.Bytes.Span);
            var isGood = error == ErrorCode.None && (!arrival.IsLast || snapshot.Install.IsWhole);
            _background.Post(() => EndPart(snapshot, arrival, isGood));
        }
        catch (DiskFullException)
        {
            _background.Post(() => EndPart(snapshot, arrival, isGood: false));
        }
        catch (RowsDamagedException damage) when (snapshot.Install is null)
        {
            // The generation of the current rows is unreadable, so a snapshot could not be distinguished from them.
            _background.Post(() => LoseIfPresent(snapshot, arrival, damage.Message));
        }
        catch (Exception failure) when (failure is DiskUnavailableException or RowsDamagedException)
        {
            // Only the snapshot's own files are affected.
            _background.Post(() => NoteDiskError(snapshot.Group, failure));
            _background.Post(() => EndPart(snapshot, arrival, isGood: false));
        }
    }

    private void LoseIfPresent(IncomingSnapshot snapshot, in ChunkArrival arrival, string reason)
    {
        if (_incoming.GetValueOrDefault(snapshot.Group) == snapshot)
        {
            LoseRows(snapshot.Group, reason);
            SetLostRowsAside(snapshot);
        }

        EndPart(snapshot, arrival, isGood: false);
    }

    private void EndPart(IncomingSnapshot snapshot, in ChunkArrival arrival, bool isGood)
    {
        snapshot.IsTakingPart = false;
        if (_incoming.GetValueOrDefault(snapshot.Group) != snapshot)
        {
            return;
        }

        if (!isGood)
        {
            DropIncoming(snapshot.Group);
            Core.FailSnapshot(arrival);
        }
        else if (!arrival.IsLast)
        {
            Core.Engine.OnChunkStaged(arrival);
        }
        else if (Core.BeginInstall(arrival))
        {
            snapshot.Last = arrival;
            if (!_running.ContainsKey(snapshot.Group))
            {
                Finish(snapshot);
            }
        }
        else
        {
            DropIncoming(snapshot.Group);
        }
    }

    /// <summary>Finishes a snapshot that waited for a checkpoint, which is older and so had to end first.</summary>
    private void FinishWaitingInstall(GroupId group)
    {
        if (_incoming.TryGetValue(group, out var snapshot) && snapshot.Last is not null)
        {
            Finish(snapshot);
        }
    }

    private void Finish(IncomingSnapshot snapshot) => _background.Run(BackgroundKind.Snapshots, () =>
    {
        try
        {
            var store = snapshot.Install!.Finish();
            _background.Post(() => FetchState(snapshot, store));
        }
        catch (DiskFullException)
        {
            _background.Post(() => EndInstall(snapshot, store: null));
        }
        catch (Exception failure) when (failure is DiskUnavailableException or RowsDamagedException)
        {
            _background.Post(() => NoteDiskError(snapshot.Group, failure));
            _background.Post(() => EndInstall(snapshot, store: null));
        }
    });

    /// <summary>Rows may be evicted during their fetch, so it is repeated. If it fails, opening the replica reads the
    /// rows again, and handles the error.</summary>
    private void FetchState(IncomingSnapshot snapshot, IReplicaStore? store, int roundsLeft = RowWait.UsualRoundsMax)
    {
        var loads = store is null || snapshot.Group.IsSystem ? [] : JobStateMachine.ProbeState(store.Rows);
        if (loads.Length == 0 || roundsLeft == 0)
        {
            EndInstall(snapshot, store);
            return;
        }

        new RowLoads(new RowFetch(snapshot.Group, FetchPriority.Due, loads), _background, OnFetched).Begin();

        void OnFetched(RowFetch fetch, Exception? failure) =>
            FetchState(snapshot, store, failure is null ? roundsLeft - 1 : 0);
    }

    private void EndInstall(IncomingSnapshot snapshot, IReplicaStore? store)
    {
        var group = snapshot.Group;
        if (_incoming.GetValueOrDefault(group) != snapshot)
        {
            store?.Dispose();
            if (snapshot.IsReplicaEnded)
            {
                DeleteOnceEnded(group, snapshot.Replica);
            }

            return;
        }

        if (store is null)
        {
            DropIncoming(group);
            Core.FailSnapshot(snapshot.Last!.Value);
            return;
        }

        if (Core.Find(group) is null)
        {
            // Raft reports the entries after the snapshot again.
            _toApply.Remove(group);
        }

        if (!Core.InstallSnapshot(snapshot.Last!.Value, store.Rows, Now, _output))
        {
            store.Dispose();
            _background.Run(BackgroundKind.Snapshots, () => Revert(snapshot));
            return;
        }

        _incoming.Remove(group);
        _toApply.SkipThrough(group, snapshot.Last.Value.Index);
        _outgoing.End(group);
        _stores.GetValueOrDefault(group)?.Dispose();
        _stores[group] = store;
        _checkpoints[group] = snapshot.Last.Value.Index;
        _background.Run(BackgroundKind.Snapshots, snapshot.Install!.DeleteBefore);
        SnapshotsInstalled++;
        _observer.OnInstalled(snapshot.Last.Value);
    }

    /// <summary>Runs in the background. Until it is done, the group begins no checkpoint and no other snapshot: after a
    /// crash, the node would find this snapshot's rows, which are older.</summary>
    private void Revert(IncomingSnapshot snapshot)
    {
        try
        {
            snapshot.Install!.Revert();
            _background.Post(() => EndRevert(snapshot));
        }
        catch (DiskFullException)
        {
            _background.Post(() => _unreverted.Add(snapshot));
        }
    }

    private void EndRevert(IncomingSnapshot snapshot)
    {
        if (_incoming.GetValueOrDefault(snapshot.Group) == snapshot)
        {
            _incoming.Remove(snapshot.Group);
            Core.FailSnapshot(snapshot.Last!.Value);
        }
    }

    /// <summary>Retries reverts that found the disk full, unless the replica has ended.</summary>
    private void RevertAgain()
    {
        foreach (var snapshot in _unreverted.Where(snapshot => _incoming.GetValueOrDefault(snapshot.Group) == snapshot))
        {
            _background.Run(BackgroundKind.Snapshots, () => Revert(snapshot));
        }

        _unreverted.Clear();
    }

    /// <summary>Drops a snapshot that is still arriving. Returns false while one is being installed.</summary>
    internal bool TryDropIncoming(GroupId group)
    {
        if (_incoming.GetValueOrDefault(group) is { Last: null })
        {
            DropIncoming(group);
        }

        return !_incoming.ContainsKey(group);
    }

    private void DropIncoming(GroupId group)
    {
        if (_incoming.Remove(group, out var snapshot))
        {
            _background.Run(BackgroundKind.Snapshots, () => snapshot.Install?.Dispose());
        }
    }

    private void CloseSnapshots()
    {
        _outgoing.Close();
        foreach (var snapshot in _incoming.Values)
        {
            snapshot.Install?.Dispose();
        }
    }
}
