using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class BackupProblemsTests
{
    [Theory]
    [InlineData(6, "On n2, n3, the last backup has failed.")]
    [InlineData(5, null)]
    public void Each_node_learns_whose_backups_fail(ushort level, string? message)
    {
        var cluster = new ReportedCluster(3);
        var sent = cluster.Reports.All.Select(report => report with
        {
            Level = new FeatureLevel(level),
            BackupProblem = report.Node.Value > 1 ? "the last backup has failed" : "",
        });

        var received = new ClusterReports([.. sent.Select(report => NodeReport.Decode(report.Encode())!)]);

        Assert.Equal(message, ClusterHealth.Of(cluster.Plan, received).Problems.SingleOrDefault()?.Message);
    }

    [Fact]
    public void A_report_of_the_last_release_lacks_the_last_fields()
    {
        var bytes = new NodeReport { Level = FeatureLevel.Floor }.Encode();

        Assert.Equal(0, NodeReport.Decode(bytes.AsSpan()[..^2])?.DeadJobCount);
    }
}
