using System.Linq;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Loop;

/// <summary>A node's part in a <see cref="MajorityRecovery"/>.</summary>
public static class NodeRecovery
{
    /// <summary>How long <see cref="Restart"/> is repeated for one order, in ms.</summary>
    public const int RestartWaitMsMax = 6_000;

    /// <summary>Describes the node's replicas. The result is a copy.</summary>
    public static NodeSurvivors Describe(NodeLoop loop)
    {
        var (core, engine) = (loop.Core, loop.Core.Engine);
        var intact = core.Replicas.Where(static replica => !replica.IsDamaged).ToList();
        var numbered = intact.Select(replica => NumberedOf(replica, engine.Find(replica.Group)!))
            .Append(core.Routes.Revision.Index).Max();
        var survivors = intact.ConvertAll(replica => SurvivorOf(replica, engine, loop.Now));
        return new NodeSurvivors(core.Self, loop.Identity.Tag, engine.LevelMax, numbered, survivors);
    }

    /// <summary>Supersedes the replicas of earlier generations. The list is the plan's, by group number.</summary>
    public static void RaiseGenerations(NodeLoop loop, IReadOnlyList<int> generations)
    {
        foreach (var (group, generation) in generations.Index())
        {
            loop.Core.Engine.RaiseGeneration(new GroupId(group), generation, loop.Now);
        }
    }

    /// <summary>Carries out as much of an order as is possible now. Call it again after each turn, for a limited time:
    /// an order that no longer fits the node's state has no effect.</summary>
    /// <returns>Whether the new generation is durable, and has had a leader.</returns>
    public static bool Restart(NodeLoop loop, GroupRestart order)
    {
        var (engine, group, first) = (loop.Core.Engine, order.Group, Generation.FirstTerm(order.Generation));
        if (engine.GenerationOf(group) != order.Generation)
        {
            return false;
        }

        if (!order.HasSurvivor)
        {
            loop.TakeWanted(new ReplicaWanted(group, order.Replica, engine.Self));
        }

        if (engine.Find(group) is not { LacksRows: false } raft || raft.Self != order.Replica)
        {
            return false;
        }

        var isAsReported = raft.Log.LastTerm == order.LastTerm && raft.Log.LastIndex == order.LastIndex;
        if (raft.Term < first && isAsReported && loop.TryDropIncoming(group))
        {
            engine.Restart(group, FirstCommand(order, loop.Core.Clock.Own(loop.Now)), loop.Now);
        }

        return loop.Core.Find(group)!.Point.Term > first;
    }

    private static byte[] FirstCommand(GroupRestart order, UnixMs time)
    {
        if (order.Group.IsSystem)
        {
            return SystemCommandCodec.Encode(new RestartSystem { NumbersFrom = order.NumbersFrom, Time = time });
        }

        var batch = new CommandBatch();
        batch.TryAdd(new RestartVNode { NumbersFrom = order.NumbersFrom, Time = time });
        return batch.Payload.ToArray();
    }

    private static LogIndex NumberedOf(GroupReplica replica, RaftCore raft) => replica.Machine is JobStateMachine jobs
        ? raft.Log.LastIndex + jobs.NumbersAhead
        : raft.Log.LastIndex + ((SystemStateMachine)replica.Machine).NumbersAhead;

    private static Survivor SurvivorOf(GroupReplica replica, MultiRaft engine, MonoMs now)
    {
        var raft = engine.Find(replica.Group)!;
        var (appliedAt, itemCount) = replica.Machine switch
        {
            JobStateMachine jobs => (jobs.VNode.Clock.Last, jobs.LiveCount),
            SystemStateMachine system => (system.Clock.Last, system.Routes.Count),
            _ => throw new InvariantViolationException($"group {replica.Group} has an unknown state machine"),
        };
        var voters = raft.Configuration.Members.ToArray().Where(static member => member.Kind == MemberKind.Voter);
        return new Survivor
        {
            Group = replica.Group,
            Replica = replica.Id,
            NewestGeneration = engine.GenerationOf(replica.Group),
            Term = raft.Term,
            LastTerm = raft.Log.LastTerm,
            LastIndex = raft.Log.LastIndex,
            IsLeader = raft.IsLeaderConfirmed(now),
            Voters = [.. voters.Select(static member => member.Replica)],
            AppliedAt = appliedAt,
            ItemCount = itemCount,
            UnappliedCount = raft.Log.LastIndex - raft.AppliedIndex,
        };
    }
}
