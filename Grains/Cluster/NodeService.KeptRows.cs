namespace TimeMachine.Grains.Cluster;

/// <content>Deletes old rows whose replacement is on another node. The node's loop sees only its own replicas.
/// </content>
internal sealed partial class NodeService
{
    private static readonly TimeSpan KeptRowsCheck = TimeSpan.FromSeconds(10);

    /// <summary>Returns whether a leader's report proves that its group has all its voters on other nodes.</summary>
    internal static bool IsCompleteWithout(ReplicaReport leader, NodeId node, int replicaCount) =>
        leader.IsLeader && leader.ConfigurationIndex <= leader.CommitIndex
        && !leader.Members.Exists(member => member.Node == node.Value)
        && leader.Members.Count(static member => member is { IsVoter: true, IsHeard: true }) >= replicaCount;

    private async Task WatchKeptRowsAsync()
    {
        var host = _host!;
        using var timer = new PeriodicTimer(KeptRowsCheck, _time);
        while (await timer.WaitForNextTickAsync(_stopping.Token))
        {
            if (await host.ListKeptAsync() is { Count: > 0 } kept)
            {
                var leaders = ClusterKeeper.LeadersOf(await ReportsAsync());
                kept.FindAll(group => leaders.TryGetValue(group, out var leader)
                    && IsCompleteWithout(leader.Replica, Self, _plan!.ReplicaTarget)).ForEach(host.DeleteKept);
            }
        }
    }
}
