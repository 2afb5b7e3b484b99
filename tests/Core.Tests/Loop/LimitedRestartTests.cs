namespace TimeMachine.Core.Tests.Loop;

/// <summary>A planned restart neither costs a route its limits nor exceeds them.</summary>
public sealed class LimitedRestartTests
{
    private const int LateMsMax = 500;

    [Theory]
    [InlineData(3, false, 8, 0)]
    [InlineData(3, false, 0, 100)]
    [InlineData(3, false, 8, 100)]
    [InlineData(3, true, 8, 0)]
    [InlineData(3, true, 0, 100)]
    [InlineData(1, false, 8, 0)]
    [InlineData(1, false, 0, 100)]
    [InlineData(1, true, 8, 0)]
    [InlineData(1, true, 0, 100)]
    public void A_route_with_spare_capacity_stays_on_time(int nodeCount, bool isPull, int concurrency, int rate)
    {
        var traffic = new LimitedTraffic(nodeCount, isPull, concurrency, rate);
        traffic.Create(count: 100 * nodeCount, gapMs: 50);
        traffic.Run(3_000);

        RestartAll(traffic, nodeCount);
        traffic.Finish();

        Assert.InRange(traffic.LatenessMs, 0, LateMsMax);
    }

    [Theory]
    [InlineData(3, false, 3, 0)]
    [InlineData(3, false, 0, 20)]
    [InlineData(3, true, 3, 0)]
    [InlineData(1, false, 3, 0)]
    [InlineData(1, false, 0, 20)]
    [InlineData(1, true, 3, 0)]
    public void A_route_with_a_backlog_stays_within_its_limits(int nodeCount, bool isPull, int concurrency, int rate)
    {
        var traffic = new LimitedTraffic(nodeCount, isPull, concurrency, rate) { JobMs = 150 };
        traffic.Create(count: 60 * nodeCount, gapMs: 0);
        traffic.Run(2_500);

        RestartAll(traffic, nodeCount);
        traffic.Finish();

        Assert.Equal(60 * nodeCount, traffic.ArrivedCount);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    public void Only_the_slots_of_running_jobs_stay_taken(int nodeCount, bool isPull)
    {
        var traffic = new LimitedTraffic(nodeCount, isPull, concurrency: 8, rate: 0) { JobMs = 50_000 };
        traffic.Create(count: 3, gapMs: 0);
        traffic.Finish();
        traffic.JobMs = 50;
        traffic.Create(count: 30, gapMs: 0);
        traffic.Finish();

        traffic.Cluster.IsKeeperStopped = true;
        traffic.Restart(traffic.Cluster.LeadersOf(Recovery.LoopCluster.VNode).Single(), downMs: 0, waitsForJobs: false);
        traffic.JobMs = 50_000;
        traffic.Create(count: 30, gapMs: 0);
        traffic.Run(2_000);

        // Five slots are free. A lease that has changed its leader counts twice for a few seconds.
        Assert.InRange(traffic.ArrivedCount - 33, isPull ? 2 : 5, 5);
    }

    private static void RestartAll(LimitedTraffic traffic, int nodeCount)
    {
        for (var node = 1; node <= nodeCount; node++)
        {
            traffic.Restart(node, downMs: nodeCount == 1 ? 0 : 1_000);
            traffic.Run(2_000);
        }
    }
}
