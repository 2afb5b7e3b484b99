using System.Linq;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Loop;

/// <summary>Reads the inputs of the <see cref="Keeper"/> from a node. Each result is a copy.</summary>
public static class NodeReports
{
    /// <summary>Returns the node's report. <paramref name="isStopping"/> means that its process is about to end.
    /// </summary>
    public static NodeReport Of(NodeLoop loop, bool isStopping)
    {
        var (core, engine, now) = (loop.Core, loop.Core.Engine, loop.Now);
        var led = engine.Groups.Where(static raft => raft.Role == RaftRole.Leader)
            .Select(raft => core.Find(raft.Group)?.Machine).OfType<JobStateMachine>().ToList();
        return new NodeReport
        {
            Node = core.Self,
            Tag = loop.Identity.Tag,
            MayLead = core.Fitness.KeepsLeaders(now) && !isStopping,
            IsLogLost = loop.IsLogLost,
            IsStorageFull = engine.IsStorageFullOn(core.Self),
            Level = engine.Level,
            LevelMax = engine.LevelMax,
            ClockSkewMs = core.Clock.SkewMs(now),
            Replicas = [.. engine.Groups.Select(raft => Of(raft, now))],
            Dead = [.. engine.DeadReplicas, .. loop.Stopped.Values],
            Kept = loop.ListKept(),
            LacksRoutes = !core.Gate.IsConfirmed(now),
            UnappliedEntries = engine.Groups.Where(static raft => !raft.LacksRows)
                .Sum(static raft => raft.CommitIndex - raft.AppliedIndex),
            LatenessMs = core.Trigger.FindLate().DelayMs,
            CutFrom = core.Fitness.CutFrom,
            IsDiskSlow = core.Fitness.IsDiskSlow,
            SlowDisks = core.Fitness.SlowDisks,
            InDoubtCount = led.Sum(static vnode => vnode.InDoubtCount),
            DeadJobCount = led.Sum(static vnode => vnode.DeadCount),
            CutOffScheduleCount = core.CountCutOffSchedules(),
            Disputed = core.ListDisputed(),
            Damaged = [.. loop.Stopped.Keys, .. engine.Groups.Where(raft => raft.LacksRows).Select(raft => raft.Group)],
        };
    }

    /// <summary>Returns the number of running nodes to which the node has no working link.</summary>
    public static int CountCutLinks(NodeLoop loop) => loop.Core.Fitness.CutFrom.Count;

    /// <summary>Returns whether the node leads the system group and is in contact with a quorum. Such a node runs the
    /// keeper.</summary>
    public static bool LeadsSystem(NodeLoop loop) =>
        loop.Core.Engine.Find(GroupId.System) is { } raft && raft.IsLeaderConfirmed(loop.Now);

    /// <summary>Returns the admitted nodes if this node leads the system group; otherwise null.</summary>
    public static AdmittedNodes? AdmittedIfLeading(NodeLoop loop) =>
        LeadsSystem(loop) && loop.Core.SystemMachine is { } system
            ? new AdmittedNodes(system.Level, system.Nodes.List().ToDictionary(
                static node => node.Node,
                node => new AdmittedNode(node.Incarnation, node.IsRetired, loop.Core.SilentMs(node.Node, loop.Now))))
            {
                NewestAdmission = system.Nodes.NewestAdmission,
            }
            : null;

    internal static ReplicaReport Of(RaftCore raft, MonoMs now)
    {
        var isLeader = raft.IsLeaderConfirmed(now);
        var isSettled = isLeader && raft.HasCommittedInTerm && raft.ConfigurationIndex <= raft.CommitIndex;
        return new ReplicaReport
        {
            Group = raft.Group,
            Replica = raft.Self,
            Term = raft.Term,
            ConfigurationIndex = raft.ConfigurationIndex,
            CommitIndex = raft.CommitIndex,
            IsLeader = isLeader,
            IsSettled = isSettled,
            IsChangeable = isSettled && raft.TransferTarget == ReplicaId.None,
            Members = isLeader ? MembersOf(raft, now) : Array.Empty<ReplicaStatus>(),
        };
    }

    private static ReplicaStatus[] MembersOf(RaftCore leader, MonoMs now) =>
        Array.ConvertAll(leader.Configuration.Members.ToArray(), member =>
        {
            leader.TryGetProgress(member.Replica, out var match, out _);
            return new ReplicaStatus(
                member.Replica,
                member.Node,
                member.Kind == MemberKind.Voter,
                leader.IsHeard(member.Replica, now),
                leader.Log.LastIndex - match);
        });
}
