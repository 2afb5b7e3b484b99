using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class TimeZoneProblemsTests
{
    [Theory]
    [InlineData(6, "2026f,2026a,2026f", HealthStatus.Yellow)]
    [InlineData(6, "2026f,2026f,2026f", HealthStatus.Green)]
    [InlineData(6, "2026f,,2026f", HealthStatus.Green)]
    [InlineData(0, "2026f,2026a,2026f", HealthStatus.Green)]
    public void Only_reported_versions_that_differ_are_a_problem(ushort level, string versions, HealthStatus status)
    {
        var cluster = new ReportedCluster(3);
        var sent = cluster.Reports.All.Zip(
            versions.Split(','),
            (report, version) => report with { Level = new FeatureLevel(level), TimeZoneVersion = version });

        var received = new ClusterReports([.. sent.Select(report => NodeReport.Decode(report.Encode())!)]);

        Assert.Equal(status, ClusterHealth.Of(cluster.Plan, received).Status);
    }
}
