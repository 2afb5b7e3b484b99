using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Load.Goals;

namespace TimeMachine.Chaos.Tests;

public sealed class BarTests
{
    private static readonly BarRow Ratio = new("row", "ours", "x", (1.5, 3), "peer");

    [Fact]
    public void A_ratio_is_the_median_of_the_ratios_of_the_rounds() =>
        Assert.Equal((2, "floor met"), Ratio.Judge([ResultOf("ours", 10, 20, 90), ResultOf("peer", 5, 40, 30)]));

    [Theory]
    [InlineData(600, "goal met")]
    [InlineData(1_000, "floor met")]
    [InlineData(1_001, "MISSED")]
    public void The_worst_value_must_not_exceed_an_upper_limit(double worst, string verdict)
    {
        var row = new BarRow("row", "ours", "x", (1_000, 600)) { TakesHighest = true };

        Assert.Equal((worst, verdict), row.Judge([ResultOf("ours", 1, worst, 2)]));
    }

    [Fact]
    public void A_skipped_peer_or_a_lost_job_meets_no_goal()
    {
        var failed = ResultOf("ours", 10);
        failed.ExpectNone(1, "jobs did not arrive");

        Assert.Equal((null, "not measured"), Ratio.Judge([ResultOf("ours", 10), ResultOf("peer")]));
        Assert.Equal((null, "FAILED"), Ratio.Judge([failed, ResultOf("peer", 1)]));
    }

    [Fact]
    public void Rows_are_replaced_by_their_workloads_with_each_peer_beside_its_counterpart()
    {
        Assert.Equal(["etcd", "create", "client", "bullmq"], LoadOptions.Parse(["bar-client", "bar-rest"])!.Workloads);
        Assert.Contains("kill", LoadOptions.Parse(["bar"])!.Workloads);
        Assert.Null(LoadOptions.Parse(["bar-unknown"]));
    }

    [Fact]
    public void The_counters_of_all_nodes_are_added_for_each_cause()
    {
        string[] lines = ["# HELP x", """x{cause="gc"} 1""", """x{cause="sync"} 0.5""", """x{cause="gc"} 2""", "xy 9"];

        Assert.Equal([("gc", 3), ("sync", 0.5)], NodeCosts.ByLabel(lines, "x"));
    }

    private static WorkloadResult ResultOf(string name, params double[] values)
    {
        var result = new WorkloadResult(name);
        Array.ForEach(values, value => result.Add("x", value));
        return result;
    }
}
