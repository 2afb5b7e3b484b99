using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class CertificateProblemsTests
{
    private const string Text = "it is bad. Replace it";

    [Theory]
    [InlineData(CertificateHarm.None, true, true)]
    [InlineData(CertificateHarm.NoStart, false, true)]
    [InlineData(CertificateHarm.NoConnection, false, false)]
    public void A_node_may_stop_only_if_it_could_return(CertificateHarm harm, bool mayItself, bool mayOther)
    {
        var cluster = new ReportedCluster(3);
        var reports = Receive(cluster, harm);

        var health = ClusterHealth.Of(cluster.Plan, reports);

        Assert.Equal([new HealthProblem("certificates", $"On n1, {Text}.")], health.Problems);
        Assert.Equal((mayItself, mayOther), (Check(1, cluster, reports).MayStop, Check(2, cluster, reports).MayStop));
    }

    [Fact]
    public void Accepting_the_outage_of_a_single_node_does_not_cover_one_that_could_not_return()
    {
        var cluster = new ReportedCluster(1);

        var check = Check(1, cluster, Receive(cluster, CertificateHarm.NoStart));

        Assert.Equal((false, false), (check.MayStop, check.IsOutageUnavoidable));
        Assert.Equal($"the cluster would lose a node that cannot return: on n1, {Text}", check.Reason);
    }

    [Fact]
    public void A_node_that_is_down_already_may_stop()
    {
        var cluster = new ReportedCluster(3);
        cluster.Down.Add(2);

        var reports = Receive(cluster, CertificateHarm.NoConnection);

        Assert.True(Check(2, cluster, reports).MayStop);
    }

    private static StopCheck Check(int node, ReportedCluster cluster, ClusterReports reports) =>
        StopCheck.Of(new NodeId(node), cluster.Plan, reports, new HashSet<NodeId>());

    private static ClusterReports Receive(ReportedCluster cluster, CertificateHarm harm) => new(
        from report in cluster.Reports.All
        let problem = report.Node.Value == 1 ? new CertificateProblem(harm, Text) : null
        select NodeReport.Decode((report with { Level = FeatureLevel.Floor, Certificate = problem }).Encode())!);
}
