using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Routes;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>All decision logic of one node, without I/O: the engine, the replicas' state machines and the client calls.
/// The host only moves bytes to disks and peers and reports the results.</summary>
public sealed partial class NodeCore
{
    private readonly NodeOptions _options;
    private readonly CheckpointPolicy _checkpoints;
    private readonly Dictionary<GroupId, GroupReplica> _replicas = [];
    private readonly List<GroupReplica> _order = [];
    private SplitMix64 _salts;

    /// <summary>Creates a node without replicas on a fresh engine. <paramref name="incarnation"/> is the random tag of
    /// its disk. <paramref name="seed"/> must differ at each start of the process.</summary>
    public NodeCore(NodeOptions options, MultiRaft engine, ulong incarnation, ulong seed)
    {
        var draws = new SplitMix64(seed);
        _options = options;
        Engine = engine;
        Clock = new DueClock(engine.Self, options.Clock);
        Routes = new RouteTable { Databases = new DatabaseTable { Defaults = options.Databases } };
        Gate = new RouteGate(options.Gate, engine.Self, incarnation, draws.Next(), Routes);
        var trigger = options.Trigger with
        {
            VNodeCount = options.VNodeCount,
            EntryBytesMax = options.Engine.PayloadBytesMax,
        };
        Trigger = new TriggerEngine(trigger, draws.Next(), Routes, Gate, Clock);
        _checkpoints = new CheckpointPolicy(options.Checkpoints);
        _changeMemory = new ChangeMemory(options.ChangeBytesMax);
        _planner = new SchedulePlanner(options.TimeZones);
        _salts = new SplitMix64(draws.Next());
        _usageRounds = new UsageRounds(draws.Next());
        _usage = new DatabaseUsage(Routes, options.Databases, UseOf, _usageRounds);
    }

    public MultiRaft Engine { get; }

    public NodeId Self => Engine.Self;

    /// <summary>The replicas, in the order in which they were opened.</summary>
    public IReadOnlyList<GroupReplica> Replicas => _order;

    /// <summary>Finds a replica; null if the node has none of that group.</summary>
    public GroupReplica? Find(GroupId group) => _replicas.GetValueOrDefault(group);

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
        if (TryClose(group, now, output))
        {
            Engine.Remove(group);
        }
    }

    /// <summary>Stops a damaged replica that exists on no other node. Its log and its rows stay as they are.</summary>
    public void Stop(GroupId group, MonoMs now, NodeOutput output)
    {
        if (TryClose(group, now, output))
        {
            Engine.Close(group);
        }
    }

    /// <summary>Called when a checkpoint has ended. After a failure, the index is the previous checkpoint's.</summary>
    public void OnCheckpointEnded(GroupId group, LogIndex index, MonoMs now)
    {
        _checkpoints.OnEnded(group, index, now);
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
        if (Find(arrival.Group) is not { IsDamaged: false } replica || replica.Point.Index >= arrival.Index)
        {
            Engine.OnSnapshotFailed(arrival);
            return false;
        }

        _checkpoints.Hold(arrival.Group, arrival.SnapshotId);
        return true;
    }

    /// <summary>Called when a snapshot could not be installed. The leader sends it again.</summary>
    public void FailSnapshot(in ChunkArrival arrival)
    {
        _checkpoints.Release(arrival.Group, arrival.SnapshotId);
        Engine.OnSnapshotFailed(arrival);
    }

    /// <summary>Replaces the replica's rows with those of a durable snapshot.</summary>
    /// <returns>False if the snapshot is invalid or no longer needed, or the log has no room. The host must then make
    /// the previous rows durable again and call <see cref="FailSnapshot"/>.</returns>
    public bool InstallSnapshot(in ChunkArrival arrival, IRowStore store, MonoMs now, NodeOutput output)
    {
        var old = Find(arrival.Group);
        if (old is null || !AppliedPoint.TryRead(store, out var point) || point.Index != arrival.Index
            || !Engine.OnSnapshotInstalled(arrival))
        {
            return false;
        }

        Disarm(old, now, output);
        LoseAll(old, now, output);
        _order.Remove(old);
        _checkpoints.Remove(arrival.Group);
        Add(arrival.Group, old.Id, store, point);
        return true;
    }

    private bool TryClose(GroupId group, MonoMs now, NodeOutput output)
    {
        if (!_replicas.Remove(group, out var replica))
        {
            return false;
        }

        Disarm(replica, now, output);
        LoseAll(replica, now, output);
        _order.Remove(replica);
        _checkpoints.Remove(group);

        // The group may get a new replica in this turn, which must not inherit the checkpoint request.
        output.Checkpoints.Remove(group);
        return true;
    }

    private void Add(GroupId group, ReplicaId id, IRowStore store, in AppliedPoint point)
    {
        var replica = new GroupReplica(group, id, store, LoadMachine(group, store), point)
        {
            Changes = new ChangeHistory(_changeMemory, point.Index),
            Batch = new CommandBatch(_options.Engine.PayloadBytesMax),
        };
        _replicas[group] = replica;
        _order.Add(replica);
        _checkpoints.Add(group, point.Index);
    }

    private void LoseAll(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        foreach (var entry in replica.Proposed.TakeAll())
        {
            AnswerAll(entry, new JobAnswer(ErrorCode.OutcomeUnknown), now, output);
        }

        // These were not proposed yet.
        foreach (var waiter in replica.BatchWaiters)
        {
            AnswerOne(waiter, new JobAnswer(ErrorCode.NotLeader), now, output);
        }

        replica.Batch.Clear();
        replica.BatchWaiters.Clear();
        foreach (var (token, _) in replica.Reads)
        {
            AnswerRead(token, new JobAnswer(ErrorCode.NotLeader), now, output);
        }

        replica.Reads.Clear();
        LoseReads(replica.Group, now, output);
    }

    /// <summary>Fails the reads that wait for a heartbeat round, because the replica will not complete them.</summary>
    private void LoseReads(GroupId group, MonoMs now, NodeOutput output)
    {
        var lost = new List<ulong>();
        foreach (var (read, pending) in _reads)
        {
            if (pending.Group == group)
            {
                lost.Add(read);
            }
        }

        lost.ForEach(read => AnswerRead(read, new JobAnswer(ErrorCode.NotLeader), now, output));
    }
}
