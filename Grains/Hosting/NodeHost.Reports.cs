using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Routes;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Hosting;

/// <content>Reads the node's state. Each result is a copy, which the node does not change afterwards.</content>
public sealed partial class NodeHost
{
    /// <summary>Returns the node's state. The cost does not depend on the number of replicas.</summary>
    internal Task<NodeState> ReadStateAsync() => AskLoopAsync(static loop => new NodeState
    {
        Now = loop.Now,
        IsLogLost = loop.IsLogLost,
        Mark = loop.Mark,
        LeadsSystem = LeadsSystem(loop),
        Admitted = loop.Core.SystemMachine is { } system
            ? new AdmittedNodes(system.Level, system.Nodes.List().Where(static node => !node.IsRetired).ToDictionary(
                static node => node.Node, node => (node.Incarnation, loop.Core.SilentMs(node.Node, loop.Now))))
            : null,
    });

    /// <summary>Returns the report for other nodes, without the readiness and the address of the process.</summary>
    internal Task<NodeReport> ReportAsync() => AskLoopAsync(static loop => new NodeReport
    {
        Node = loop.Core.Self.Value,
        Tag = loop.Identity.Tag,
        MayLead = loop.Core.MayLead(loop.Now) && !loop.Core.Engine.IsStorageFullOn(loop.Core.Self),
        Replicas = [.. loop.Core.Engine.Groups.Select(raft => ReportOf(loop, raft))],
        Dead = [.. loop.Core.Engine.DeadReplicas.Concat(loop.Stopped.Values).Select(static replica => replica.Value)],
        IsLogLost = loop.IsLogLost,
        Level = loop.Core.Engine.Level.Value,
        LevelMax = loop.Core.Engine.LevelMax.Value,
        ClockSkewMs = loop.Core.Clock.SkewMs(loop.Now),
        IsStorageFull = loop.Core.Engine.IsStorageFullOn(loop.Core.Self),
    });

    /// <summary>Returns the members of all groups that have a replica on this node.</summary>
    internal Task<List<Member>> ListMembersAsync() => AskLoopAsync(
        static loop => loop.Core.Engine.Groups.SelectMany(raft => raft.Configuration.Members.ToArray()).ToList());

    /// <summary>Counts a route's unfinished jobs in the vnodes that this node leads.</summary>
    internal Task<long> CountUnfinishedAsync(RouteKey route) => AskLoopAsync(loop => loop.Core.UnfinishedLed(route));

    /// <inheritdoc cref="Core.Node.NodeCore.UseOf"/>
    internal Task<DatabaseUse> CountDatabaseAsync(byte[] name) => AskLoopAsync(loop => loop.Core.UseOf(name));

    /// <inheritdoc cref="Core.Triggering.TriggerEngine.HeldRoutesOf"/>
    internal Task<List<string>> ListHeldAsync(string database) =>
        AskLoopAsync(loop => loop.Core.Trigger.HeldRoutesOf(database));

    /// <summary>Takes the excerpts for a query. They are not copied, so this is fast.</summary>
    internal Task<List<ReplicaChanges>> TakeChangesAsync(ChangeQuery query) =>
        AskLoopAsync(loop => loop.Core.ReadChanges(query.CopyPositions(), query.CopySources(), loop.Now));

    /// <summary>Returns the routes of the system group if this node leads it; otherwise null.</summary>
    internal Task<RouteTable?> CopyRoutesIfLeadingAsync() => AskLoopAsync<RouteTable?>(static loop =>
    {
        if (!LeadsSystem(loop))
        {
            return null;
        }

        var routes = new RouteTable();
        routes.Follow(loop.Core.SystemMachine!.Routes);
        return routes;
    });

    private static bool LeadsSystem(NodeLoop loop) =>
        loop.Core.Engine.Find(GroupId.System) is { Role: RaftRole.Leader } raft
        && raft.IsLeaderConfirmed(loop.Now);

    private static ReplicaReport ReportOf(NodeLoop loop, RaftCore raft)
    {
        var isLeader = raft.Role == RaftRole.Leader && raft.IsLeaderConfirmed(loop.Now);
        var members = new List<MemberReport>();
        if (isLeader)
        {
            foreach (var member in raft.Configuration.Members)
            {
                raft.TryGetProgress(member.Replica, out var match, out _);
                members.Add(new MemberReport(
                    member.Replica.Value,
                    member.Node.Value,
                    member.Kind == MemberKind.Voter,
                    raft.IsHeard(member.Replica, loop.Now),
                    raft.Log.LastIndex - match));
            }
        }

        return new ReplicaReport
        {
            Group = raft.Group.Value,
            Replica = raft.Self.Value,
            Term = raft.Term.Value,
            ConfigurationIndex = raft.ConfigurationIndex.Value,
            CommitIndex = raft.CommitIndex.Value,
            IsLeader = isLeader,
            IsChangeable = isLeader && raft.HasCommittedInTerm && raft.ConfigurationIndex <= raft.CommitIndex
                && raft.TransferTarget == ReplicaId.None && !loop.Core.IsHandingOver(raft.Group),
            Members = members,
        };
    }
}
