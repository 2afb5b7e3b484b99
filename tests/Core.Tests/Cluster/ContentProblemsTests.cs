using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class ContentProblemsTests
{
    [Theory]
    [InlineData(6, "replicas_differ")]
    [InlineData(0, "")]
    public void A_dispute_makes_the_health_yellow_once_the_node_has_learnt_the_level(ushort level, string codes)
    {
        var cluster = new ReportedCluster(3);
        var sent = cluster.Reports.All.Select(
            report => report with { Level = new FeatureLevel(level), Disputed = [new GroupId(2)] });

        var received = new ClusterReports([.. sent.Select(report => NodeReport.Decode(report.Encode())!)]);

        var problems = ClusterHealth.Of(cluster.Plan, received).Problems;
        Assert.Equal(codes, string.Join(' ', problems.Select(static problem => problem.Code)));
        Assert.All(problems, static problem => Assert.StartsWith("The replicas of vnode 1 differ", problem.Message));
    }
}
