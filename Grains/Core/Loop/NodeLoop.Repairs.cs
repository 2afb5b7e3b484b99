using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Loop;

/// <content>Replicas with damaged rows and an intact log. Their files stay in place until a snapshot has replaced them.
/// See docs/adr/0052-a-damaged-replica-keeps-voting.md.</content>
public sealed partial class NodeLoop
{
    /// <summary>Gives up a replica's rows. If the replica cannot get new ones, it is given up as a whole.</summary>
    internal void LoseRows(GroupId group, string? reason = null)
    {
        if (Core.Engine.Find(group) is not { } raft || !MayRepair(raft))
        {
            LoseReplica(group, reason);
        }
        else if (!raft.LacksRows)
        {
            NoteLoss(group, raft.Self, ReplicaRepair.FromSnapshot, reason ?? DamageOf(group));
            RememberDamage(group, raft.Self);
            Core.LoseRows(group, Now, _output);
            _outgoing.End(group);
            CloseLostRows(group);
        }
    }

    /// <summary>A start reads few rows, so it would otherwise take the store for intact.</summary>
    private void RememberDamage(GroupId group, ReplicaId replica) => _background.Run(BackgroundKind.Snapshots, () =>
    {
        try
        {
            _rows.NoteDamage(group, replica);
        }
        catch (Exception failure) when (failure is System.IO.IOException or UnauthorizedAccessException)
        {
            _background.Post(() => NoteDiskError(group, failure));
        }
    });

    private void BeginRepair(NodeCore core, RecoveredGroup group, bool isStoreEmpty, string reason)
    {
        if (isStoreEmpty)
        {
            // The file that names the current rows may be lost. A snapshot would then be written over them.
            _rows.SetAsideAndEmpty(group.Group, group.Replica);
        }

        core.Engine.LoseRows(group.Group);
        _observer.OnOpened(core, group.Group, group.Entries);
        NoteLoss(group.Group, group.Replica, ReplicaRepair.FromSnapshot, reason);
    }

    private static bool MayRepair(RaftCore raft) =>
        raft is { IsLost: false, IsSuperseded: false } && !raft.Configuration.IsOnlyVoter(raft.Self);

    /// <summary>Closes the store of a replica that lacks rows, once no checkpoint runs on it.</summary>
    private void CloseLostRows(GroupId group)
    {
        var isUnused = Core.Engine.Find(group) is { LacksRows: true } && !_running.ContainsKey(group);
        if (isUnused && _stores.Remove(group, out var store))
        {
            store.Dispose();
        }
    }

    /// <summary>Moves rows out of the way whose directory cannot take a snapshot. The leader then sends it again.
    /// </summary>
    private void SetLostRowsAside(IncomingSnapshot snapshot)
    {
        if (Core.Engine.Find(snapshot.Group) is { LacksRows: true } && !_stores.ContainsKey(snapshot.Group))
        {
            _background.Run(BackgroundKind.Snapshots, () => _rows.SetAsideAndEmpty(snapshot.Group, snapshot.Replica));
        }
    }
}
