using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class DamageProblemsTests
{
    [Theory]
    [InlineData(1, 1, 0, "No intact replica of vnode 0 is left. Run 'tm node repair'")]
    [InlineData(3, 3, 0, "No intact replica of vnode 0 is left.")]
    [InlineData(3, 2, 3, "Start the other nodes. If that does not help, run 'tm node repair'")]
    [InlineData(3, 2, 0, "An intact replica repairs them.")]
    public void The_repair_is_named_only_if_no_replica_is_intact(int nodeCount, int damagedCount, int down, string part)
    {
        var cluster = new ReportedCluster(nodeCount, replicaTarget: nodeCount) { Down = { down } };
        var reports = cluster.Reports.All.Select(report =>
            report.Node.Value <= damagedCount ? report with { Damaged = [GroupId.Of(new VNodeId(0))] } : report);

        var health = ClusterHealth.Of(cluster.Plan, new ClusterReports([.. reports]));

        var message = health.Problems.Single(static problem => problem.Code == "replicas_damaged").Message;
        Assert.Contains(part, message, StringComparison.Ordinal);
        Assert.Equal(damagedCount < nodeCount && down == 0, !message.Contains("tm node repair"));
    }
}
