using TimeMachine.Core.Cluster;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Grains.Activities;

namespace TimeMachine.Grains.Hosting;

/// <content>Reads the node's state. Each result is a copy, which the node does not change afterwards.</content>
public sealed partial class NodeHost
{
    /// <summary>Returns whether the node has lost its log, and how far its disk was written.</summary>
    internal Task<(bool IsLogLost, DiskMark Mark)> ReadStateAsync() =>
        AskLoopAsync(static loop => (loop.IsLogLost, loop.Mark));

    internal Task<NodeIdentity> ReadIdentityAsync() => AskLoopAsync(static loop => loop.Identity);

    /// <summary>Returns the admitted nodes, or null unless this node leads the system group; and its time.</summary>
    internal Task<(AdmittedNodes? Admitted, MonoMs Now)> ReadAdmittedAsync() =>
        AskLoopAsync(static loop => (NodeReports.AdmittedIfLeading(loop), loop.Now));

    /// <inheritdoc cref="NodeReports.Of(NodeLoop, bool)"/>
    internal Task<NodeReport> ReportAsync(bool isStopping) => AskLoopAsync(loop => NodeReports.Of(loop, isStopping));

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

    /// <inheritdoc cref="Core.Node.NodeCore.CountRunning"/>
    internal Task<RunningJobs> CountRunningAsync() => AskLoopAsync(static loop => loop.Core.CountRunning());

    /// <summary>Takes the excerpts for a query. They are not copied, so this is fast.</summary>
    internal Task<List<ReplicaChanges>> TakeChangesAsync(ChangeQuery query) =>
        AskLoopAsync(loop => loop.Core.ReadChanges(query.CopyPositions(), query.CopySources(), loop.Now));
}
