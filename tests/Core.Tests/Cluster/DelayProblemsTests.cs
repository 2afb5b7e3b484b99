using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class DelayProblemsTests
{
    [Theory]
    [InlineData(0, "jobs_late")]
    [InlineData(6, "links_down disk_slow jobs_late")]
    public void The_health_names_the_faults_that_a_report_of_its_level_carries(ushort level, string codes)
    {
        var cluster = new ReportedCluster(3);
        var impaired = cluster.Reports.All[2] with
        {
            Level = new FeatureLevel(level),
            CutFrom = [new NodeId(1)],
            IsDiskSlow = true,
            LatenessMs = 5_001,
        };

        var reports = new ClusterReports([.. cluster.Reports.All.Take(2), NodeReport.Decode(impaired.Encode())!]);
        var health = ClusterHealth.Of(cluster.Plan, reports);

        Assert.Equal(HealthStatus.Yellow, health.Status);
        Assert.Equal(codes.Split(' '), health.Problems.Select(problem => problem.Code));
    }

    [Theory]
    [InlineData(DiskKinds.Log, " (log disk)")]
    [InlineData(DiskKinds.Data, " (data disk)")]
    [InlineData(DiskKinds.Log | DiskKinds.Data, " (log and data disk)")]
    public void The_health_says_which_disk_is_slow(DiskKinds disks, string suffix)
    {
        var cluster = new ReportedCluster(3);
        var slow = cluster.Reports.All[2] with { Level = FeatureLevel.Floor, IsDiskSlow = true, SlowDisks = disks };

        var reports = new ClusterReports([.. cluster.Reports.All.Take(2), NodeReport.Decode(slow.Encode())!]);

        var problem = Assert.Single(ClusterHealth.Of(cluster.Plan, reports).Problems);
        Assert.Equal($"The disks of these nodes are slow: {cluster.Plan.Nodes[2].Name}{suffix}.", problem.Message);
    }
}
