using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>The open replicas of a node. Tells the duties when one is opened, or stops leading.</summary>
internal sealed class ReplicaSet(MultiRaft engine, CheckpointPolicy checkpoints, DutyList duties)
{
    private readonly Dictionary<GroupId, GroupReplica> _replicas = [];

    /// <summary>The replicas, in the order in which they were opened.</summary>
    public List<GroupReplica> InOrder { get; } = [];

    public CheckpointPolicy Checkpoints => checkpoints;

    /// <summary>The state machine of the local system group replica; null before it is opened.</summary>
    public SystemStateMachine? SystemMachine => Find(GroupId.System)?.Machine as SystemStateMachine;

    /// <summary>Returns a replica that must exist.</summary>
    public GroupReplica this[GroupId group] => _replicas[group];

    /// <summary>Finds a replica; null if the node has none of that group.</summary>
    public GroupReplica? Find(GroupId group) => _replicas.GetValueOrDefault(group);

    /// <summary>Adds a replica. It replaces a retired one of the same group.</summary>
    public void Add(GroupReplica replica)
    {
        _replicas[replica.Group] = replica;
        InOrder.Add(replica);
        checkpoints.Add(replica.Group, replica.Point.Index);
        duties.OnOpened(replica);
    }

    /// <summary>Ends the duties and checkpoints of a replica that is about to be removed or replaced.</summary>
    public void Retire(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        Disarm(replica, now, output);
        InOrder.Remove(replica);
        checkpoints.Remove(replica.Group);
    }

    /// <summary>Removes a retired replica.</summary>
    public void Remove(GroupId group) => _replicas.Remove(group);

    /// <summary>The rows may contain half an entry, so they must not be checkpointed. The replica also stops claiming
    /// jobs, because no claim would be applied.</summary>
    public void MarkDamaged(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        replica.IsDamaged = true;
        Disarm(replica, now, output);
        checkpoints.Remove(replica.Group);
        output.Damaged.Add(replica.Group);
    }

    /// <summary>Returns NotLeader so that the caller tries another replica, or VNodeDamaged if there is none.</summary>
    public JobAnswer DamagedAnswer(GroupId group)
    {
        var isLast = engine.Find(group) is { } raft
            && (raft.IsBeyondRepair || raft.Configuration.IsOnlyVoter(raft.Self));
        return new JobAnswer(isLast ? ErrorCode.VNodeDamaged : ErrorCode.NotLeader);
    }

    /// <summary>Marks the replicas whose logs the engine has found damaged.</summary>
    public void TakeLost(MonoMs now, NodeOutput output)
    {
        foreach (var group in output.Engine.Lost)
        {
            if (Find(group) is { IsDamaged: false } replica)
            {
                MarkDamaged(replica, now, output);
            }
            else if (Find(group) is null)
            {
                // The replica lacks rows.
                output.Damaged.Add(group);
            }
        }
    }

    public void TakeRoleChanges(MonoMs now, NodeOutput output)
    {
        foreach (var change in output.Engine.RoleChanges)
        {
            if (Find(change.Group) is { } replica && replica.ArmedTerm.Value > 0
                && (change.Role != RaftRole.Leader || change.Term != replica.ArmedTerm))
            {
                Disarm(replica, now, output);
            }
        }
    }

    /// <summary>Returns a database's usage in the vnodes that this node leads, given its UTF-8 name.</summary>
    public DatabaseUse UseOf(byte[] name)
    {
        var sum = default(DatabaseUse);
        foreach (var replica in _replicas.Values)
        {
            if (replica.Machine is JobStateMachine jobs && IsLed(replica))
            {
                sum += jobs.UseOf(name);
            }
        }

        return sum;
    }

    /// <summary>Adds the usage of all databases in the vnodes that this node leads to a table.</summary>
    /// <returns>The number of counts that were added.</returns>
    public int AddUses(Dictionary<byte[], DatabaseUse> counted)
    {
        var additions = 0;
        foreach (var replica in _replicas.Values)
        {
            if (replica.Machine is JobStateMachine jobs && IsLed(replica))
            {
                additions += jobs.AddUses(counted);
            }
        }

        return additions;
    }

    /// <summary>Returns the current number of a route's unfinished jobs in the vnodes that this node leads.</summary>
    public long UnfinishedLed(RouteKey route)
    {
        long count = 0;
        foreach (var replica in _replicas.Values)
        {
            if (replica.Machine is JobStateMachine jobs && IsLed(replica))
            {
                count += jobs.UnfinishedByRoute(route);
            }
        }

        return count;
    }

    private bool IsLed(GroupReplica replica) => engine.Find(replica.Group) is { Role: RaftRole.Leader };

    private void Disarm(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        replica.ArmedTerm = default;
        duties.OnLeadingEnded(replica, now, output);
    }
}
