namespace TimeMachine.Chaos.Tests;

/// <summary>What recipients see, in the short form of the long runs.</summary>
[Collection(OneCluster.Name)]
[Extended]
public sealed partial class DeliveryTests(ClusterFixture nodes) : IClassFixture<ClusterFixture>, IDisposable
{
    public void Dispose()
    {
        foreach (var node in nodes.Cluster.Nodes)
        {
            TestOutput.KeepNodeLog(node.Directory);
        }
    }

    [Fact]
    public async Task A_routes_limits_hold_when_nodes_are_killed()
    {
        using var output = new StringWriter();

        var isGood = await new LimitsRun(nodes.Options, nodes.Cluster, output).RunAsync();

        Assert.True(isGood, output.ToString());
    }

    [Fact]
    public async Task A_paused_route_and_a_silent_recipient_harm_no_other_route()
    {
        using var output = new StringWriter();

        var isGood = await new HangRun(nodes.Options, nodes.Cluster, output).RunAsync();

        Assert.True(isGood, output.ToString());
    }

    [Theory, Long]
    [InlineData(SlowRun.Name, 200)]
    [InlineData(AwayRun.Name, 100)]
    [InlineData(BusyRun.Name, 5)]
    public async Task A_difficult_recipient_accepts_each_job_once(string run, int jobs)
    {
        using var output = new StringWriter();
        var options = nodes.Options with { Jobs = jobs, AwaySeconds = 2 };

        var isGood = run switch
        {
            SlowRun.Name => await new SlowRun(options, nodes.Cluster, output).RunAsync(),
            AwayRun.Name => await new AwayRun(options, nodes.Cluster, output).RunAsync(),
            _ => await new BusyRun(options, nodes.Cluster, output).RunAsync(),
        };

        Assert.True(isGood, output.ToString());
    }

    [Fact, Long]
    public async Task Silent_recipients_of_another_database_hold_up_no_healthy_job()
    {
        using var output = new StringWriter();

        var isGood = await new SilentRun(nodes.Options with { Jobs = 200 }, nodes.Cluster, output).RunAsync();

        Assert.True(isGood, output.ToString());
    }

    [Fact, Long]
    public async Task A_claim_whose_connection_is_closed_was_one_request()
    {
        using var output = new StringWriter();

        var isGood = await new ClosesRun(nodes.Options, nodes.Cluster, output).RunAsync();

        Assert.True(isGood, output.ToString());
    }
}
