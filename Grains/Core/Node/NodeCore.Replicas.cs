using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <content>Opens, replaces and closes replicas.</content>
public sealed partial class NodeCore
{
    /// <inheritdoc cref="ReplicaSet.InOrder"/>
    public IReadOnlyList<GroupReplica> Replicas => _node.Replicas.InOrder;

    private CheckpointPolicy Checkpoints => _node.Replicas.Checkpoints;

    /// <inheritdoc cref="ReplicaSet.Find"/>
    public GroupReplica? Find(GroupId group) => _node.Replicas.Find(group);

    /// <summary>Opens a recovered replica. Its verdict must be <see cref="ReplicaVerdict.Open"/>.</summary>
    /// <returns>False if its rows come from a snapshot, and the log has no room to record that snapshot.</returns>
    public bool Open(in RecoveredReplica recovered, IRowStore store, MonoMs now)
    {
        Invariant.Require(recovered.Verdict == ReplicaVerdict.Open);
        if (!Engine.Open(recovered.Start, recovered.MustRestartLog ? recovered.Point.Configuration : null, now))
        {
            return false;
        }

        Add(recovered.Start.Group, recovered.Start.Self, store, recovered.Point);
        return true;
    }

    /// <summary>Creates a replica with an unused id and an empty store. A learner's configuration is empty.</summary>
    /// <returns>False if the log has no room at the moment.</returns>
    public bool Create(GroupId group, ReplicaId replica, Configuration configuration, IRowStore store, MonoMs now)
    {
        if (!Engine.Create(group, replica, configuration, now))
        {
            return false;
        }

        Add(group, replica, store, new AppliedPoint(default, default, configuration, ReplicaId.None));
        return true;
    }

    /// <summary>Removes a replica permanently, and fails its open calls.</summary>
    public void Remove(GroupId group, MonoMs now, NodeOutput output)
    {
        Close(group, now, output);
        Engine.Remove(group);
    }

    /// <summary>Stops a damaged replica that exists on no other node. Its log and its rows stay as they are.</summary>
    public void Stop(GroupId group, MonoMs now, NodeOutput output)
    {
        Close(group, now, output);
        Engine.Close(group);
    }

    /// <summary>Ends the state machine of a replica whose rows are damaged. Its log stays open in the engine, but
    /// <see cref="Find"/> returns null until a snapshot is installed.</summary>
    public void LoseRows(GroupId group, MonoMs now, NodeOutput output)
    {
        Close(group, now, output);
        Engine.LoseRows(group);
    }

    /// <inheritdoc cref="CheckpointPolicy.Hasten"/>
    public void HastenCheckpoint(GroupId group, LogIndex applied) => Checkpoints.Hasten(group, applied);

    /// <inheritdoc cref="CheckpointPolicy.OnBegun"/>
    public void OnCheckpointBegun(GroupId group, long takenBytes, long freshBytes) =>
        Checkpoints.OnBegun(group, takenBytes, freshBytes);

    /// <summary>Called when a checkpoint has ended. After a failure, the index is the previous checkpoint's.</summary>
    public void OnCheckpointEnded(GroupId group, LogIndex index, MonoMs now)
    {
        Checkpoints.OnEnded(group, index, now);
        if (Find(group) is { IsDamaged: false })
        {
            Engine.OnCheckpoint(group, index);
        }
    }

    /// <summary>
    /// Called when the last part of a snapshot has arrived. Decides whether to install it, and blocks checkpoints until
    /// <see cref="InstallSnapshot"/> succeeds or <see cref="FailSnapshot"/> is called. If a checkpoint is already
    /// running, the host must wait for it to end: its rows are older than the snapshot.
    /// </summary>
    /// <returns>False if the replica is damaged or has caught up by itself; the host drops the snapshot.</returns>
    /// <remarks>
    /// A checkpoint during the installation looks harmless, because the old rows are still valid. But suppose that they
    /// are at index 100 and the snapshot is at 900. A checkpoint of the old rows begins. The snapshot becomes durable,
    /// and the log restarts after 900. Then the checkpoint finishes and replaces the snapshot. After a crash, the rows
    /// end at 100 and the log begins at 901, so the replica is lost. The simulator's mutant
    /// <c>checkpoint-while-a-snapshot-is-installed</c> allows such a checkpoint, to check that this is detected.
    /// </remarks>
    public bool BeginInstall(in ChunkArrival arrival)
    {
        if (Engine.Find(arrival.Group) is { LacksRows: true })
        {
            return true;
        }

        if (Find(arrival.Group) is not { IsDamaged: false } replica || replica.Point.Index >= arrival.Index)
        {
            Engine.OnSnapshotFailed(arrival);
            return false;
        }

        Checkpoints.Reserve(arrival.Group, arrival.SnapshotId);
        return true;
    }

    /// <summary>Called when a snapshot could not be installed. The leader sends it again.</summary>
    public void FailSnapshot(in ChunkArrival arrival)
    {
        Checkpoints.Release(arrival.Group, arrival.SnapshotId);
        Engine.OnSnapshotFailed(arrival);
    }

    /// <summary>Replaces the replica's rows with those of a durable snapshot.</summary>
    /// <returns>False if the snapshot is invalid or no longer needed, or the log has no room. The host must then make
    /// the previous rows durable again and call <see cref="FailSnapshot"/>.</returns>
    public bool InstallSnapshot(in ChunkArrival arrival, IRowStore store, MonoMs now, NodeOutput output)
    {
        if (!AppliedPoint.TryRead(store, out var point) || point.Index != arrival.Index
            || !Engine.OnSnapshotInstalled(arrival))
        {
            return false;
        }

        if (Find(arrival.Group) is { } old)
        {
            Retire(old, now, output);
        }

        Add(arrival.Group, Engine.Find(arrival.Group)!.Self, store, point);
        return true;
    }

    private void Close(GroupId group, MonoMs now, NodeOutput output)
    {
        if (Find(group) is not { } replica)
        {
            return;
        }

        Retire(replica, now, output);
        _node.Replicas.Remove(group);

        // The group may get a new replica in this turn, which must not inherit the checkpoint request.
        output.Checkpoints.Remove(group);
    }

    private void Add(GroupId group, ReplicaId id, IRowStore store, in AppliedPoint point)
    {
        IStateMachine machine = group.IsSystem
            ? SystemStateMachine.Load(store, _node.Options.System)
            : JobStateMachine.Load(store, _node.Options.Jobs);
        _node.Replicas.Add(new GroupReplica(group, id, store, machine, point)
        {
            Changes = new ChangeHistory(_changeMemory, GroupReplica.PositionOf(machine, point.Index)),
            Batch = new CommandBatch(_node.Options.Engine.PayloadBytesMax),
        });
    }

    /// <summary>Ends a replica's work, and fails everything that waits for it.</summary>
    private void Retire(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        _node.Replicas.Retire(replica, now, output);
        _node.Proposer.LoseAll(replica, now, output);
        _node.Reader.LoseAll(replica, now, output);
    }
}
