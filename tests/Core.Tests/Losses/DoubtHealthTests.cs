using TimeMachine.Core.Cluster;
using TimeMachine.Core.Tests.Cluster;

namespace TimeMachine.Core.Tests.Losses;

public sealed class DoubtHealthTests
{
    [Theory]
    [InlineData(6, 2, "6 jobs are in doubt")]
    [InlineData(6, 0, "")]
    [InlineData(5, 2, "")]
    public void The_health_adds_up_the_jobs_in_doubt_from_their_level_on(ushort level, long countEach, string text)
    {
        var cluster = new ReportedCluster(3);
        var sent = cluster.Reports.All.Select(
            report => report with { Level = new FeatureLevel(level), InDoubtCount = countEach });

        var received = new ClusterReports([.. sent.Select(report => NodeReport.Decode(report.Encode())!)]);

        var problems = ClusterHealth.Of(cluster.Plan, received).Problems;
        Assert.Equal(text, string.Concat(problems.Select(static problem => problem.Message.Split(" after")[0])));
    }

    [Theory]
    [InlineData(2, 0, "6 jobs are dead")]
    [InlineData(0, 2, "6 schedules cannot run")]
    public void A_tenants_problems_are_listed_but_leave_the_cluster_green(long deadCount, long cutOffCount, string text)
    {
        var cluster = new ReportedCluster(3);
        var sent = cluster.Reports.All.Select(report =>
            report with { Level = FeatureLevel.Newest, DeadJobCount = deadCount, CutOffScheduleCount = cutOffCount });

        var received = new ClusterReports([.. sent.Select(report => NodeReport.Decode(report.Encode())!)]);

        var health = ClusterHealth.Of(cluster.Plan, received);
        Assert.StartsWith(text, Assert.Single(health.Problems).Message, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Green, health.Status);
    }
}
