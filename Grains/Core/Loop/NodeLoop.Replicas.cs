using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <content>Creates and ends replicas.</content>
public sealed partial class NodeLoop
{
    private readonly List<(GroupId Group, ReplicaId Replica, long EndedBy)> _toDelete = [];

    /// <summary>Ends a replica that the leader of a term does not have as a member, and removes its rows. The rows of
    /// an earlier generation stay.</summary>
    public void Drop(GroupId group, Term leaderTerm = default)
    {
        Core.Engine.RaiseGeneration(group, leaderTerm.Generation, Now);
        if (Core.Engine.Find(group) is { IsSuperseded: true } old)
        {
            _superseded.Add(old.Self);
        }

        EndReplica(group);
    }

    internal void TakeWanted(ReplicaWanted wanted)
    {
        if (Core.Engine.Find(wanted.Group) is { LacksRows: true, IsSuperseded: true })
        {
            LoseReplica(wanted.Group, "its rows are damaged, and its group was recovered");
        }

        var isOurs = Identity.Owns(wanted.Replica) && !Core.Engine.IsDead(wanted.Replica);
        var isNew = Core.Engine.Find(wanted.Group) is null
            && _stopped.GetValueOrDefault(wanted.Group) != wanted.Replica;
        if (isOurs && isNew && (!IsLogLost || TryBeginNewLog()))
        {
            GiveUpStopped(wanted.Group);
            TryCreate(wanted.Group, wanted.Replica);
        }
    }

    /// <summary>Ends a stopped replica, whose group has a leader or is being restarted.</summary>
    private void GiveUpStopped(GroupId group)
    {
        if (_stopped.Remove(group, out var replica))
        {
            Core.Engine.Retire(group, replica);
            _observer.OnEnded(group, replica);
            _awaitingPeers.Remove(group);
            _unreplaced.Add(group.Value);
            _toSetAside.Add(replica);
            Close(group, replica);
        }
    }

    /// <summary>Creates a replica. If the log or the disk is full, the leader's next message causes a retry.</summary>
    private bool TryCreate(GroupId group, ReplicaId replica)
    {
        try
        {
            return Create(group, replica, Configuration.Empty);
        }
        catch (DiskFullException)
        {
            return false;
        }
    }

    /// <summary>Ends a damaged replica; its peers rebuild it. Without peers, its vnode stops and its data stays
    /// unchanged.</summary>
    internal void LoseReplica(GroupId group, string? reason = null)
    {
        if (Core.Engine.Find(group) is not { } raft)
        {
            return;
        }

        var isAlone = raft.Configuration.IsOnlyVoter(raft.Self);
        NoteLoss(group, raft.Self, isAlone ? ReplicaRepair.None : ReplicaRepair.FromPeers, reason ?? DamageOf(group));
        if (isAlone)
        {
            _stopped.Add(group, raft.Self);
            RememberDamage(group, raft.Self);
            Core.Stop(group, Now, _output);
            _toApply.Remove(group);
            DropIncoming(group);
            _outgoing.End(group);
        }
        else
        {
            _toSetAside.Add(raft.Self);
            EndReplica(group);
        }
    }

    private string DamageOf(GroupId group) => _stores.GetValueOrDefault(group)?.Damage is { Length: > 0 } damage
        ? damage
        : "its rows or its entries in the log are damaged";

    /// <summary>Schedules the removal of an ended replica's rows for when its end is durable in the log.</summary>
    /// <remarks>
    /// Deleting the rows immediately looks safe, but is not. First, the replica ends, and its end record is appended
    /// but not yet synced. Then the rows are deleted, and the node crashes. Recovery finds no end record and tries to
    /// open the replica. Its checkpoint is gone, and the log may have dropped the entries that the checkpoint covered.
    /// So the node reports a damaged replica although no disk failed. The simulator's rule <c>lost-without-cause</c>
    /// detects this.
    /// </remarks>
    private void DeleteOnceEnded(GroupId group, ReplicaId replica) =>
        _toDelete.Add((group, replica, Core.Engine.Log.SealedBatch + 1));

    private void DeleteEnded(long synced)
    {
        for (var i = _toDelete.Count - 1; i >= 0; i--)
        {
            var (group, replica, endedBy) = _toDelete[i];
            if (Core.Engine.IsEnding(group))
            {
                // The log has had no room for the end record yet.
                _toDelete[i] = (group, replica, Core.Engine.Log.SealedBatch + 1);
            }
            else if (endedBy <= synced)
            {
                _toDelete.RemoveAt(i);
                DeleteOrSetAside(group, replica);
            }
        }
    }

    /// <summary>Ends a replica permanently. Its rows are deleted or set aside once nothing uses them.</summary>
    private void EndReplica(GroupId group)
    {
        if (Core.Engine.Find(group) is not { } raft)
        {
            return;
        }

        var replica = raft.Self;
        Core.Remove(group, Now, _output);
        _toApply.Remove(group);
        _observer.OnEnded(group, replica);
        if (_incoming.TryGetValue(group, out var snapshot))
        {
            snapshot.IsReplicaEnded = true;
        }

        DropIncoming(group);
        _outgoing.End(group);
        _checkpoints.Remove(group);
        Close(group, replica);
    }
}
