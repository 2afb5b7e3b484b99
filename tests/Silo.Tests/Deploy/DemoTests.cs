using TimeMachine.Cli.Local;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Deploy;

/// <summary>What the demo and the scripts count.</summary>
public sealed class DemoTests
{
    private static readonly Dictionary<string, long> TriggerMs = new() { ["a"] = 1_000, ["b"] = 2_000, ["c"] = 3_000 };

    [Fact]
    public void Each_job_once_and_none_early_is_good()
    {
        var result = DemoResult.Of(
            TriggerMs, [new("b", 2_007), new("a", 1_000), new("c", 3_001), new("other", 0)]);

        Assert.True(result.IsGood);
        Assert.Equal([0, 1, 7], result.LatenessMs);
        Assert.Equal(
            "3 of 3 delivered once\nlateness p50 1 ms, p99 7 ms, most 7 ms\n", Printed(result));
    }

    [Fact]
    public void Missing_repeated_and_early_ones_are_told()
    {
        var result = DemoResult.Of(TriggerMs, [new("a", 999), new("b", 2_000), new("b", 2_005)]);

        Assert.False(result.IsGood);
        Assert.StartsWith(
            "1 of 3 delivered once\nmissing 1, repeated 1, early 1\n", Printed(result), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node1", 3, 3, true)]
    [InlineData(null, 3, 3, false)]
    [InlineData("node1", 2, 2, false)]
    [InlineData("node1", 4, 3, false)]
    public void A_cluster_is_whole_when_each_vnode_is_led_and_has_its_replicas(
        string? leader, int replicaCount, int voterCount, bool isWhole)
    {
        var cluster = ClusterOf(3, leader, replicaCount, voterCount);

        Assert.Equal(isWhole, cluster.IsComplete);
    }

    [Fact]
    public void On_two_nodes_a_vnode_has_one_replica()
    {
        Assert.True(ClusterOf(2, "node1", 1, 1).IsComplete);
    }

    private static ClusterStatus ClusterOf(int nodeCount, string? leader, int replicaCount, int voterCount) => new(
        ReplicaTarget: 3,
        FeatureLevel: 0,
        [.. Enumerable.Repeat(new NodeStatus("node", IsAlive: true, IsPlanned: true, IsReady: true, 1, 1), nodeCount)],
        [new(leader, [.. Enumerable.Range(0, replicaCount).Select(i => new ReplicaStatus("n", i < voterCount, 0))])]);

    private static string Printed(DemoResult result)
    {
        using var output = new StringWriter { NewLine = "\n" };
        result.Print(output);
        return output.ToString();
    }
}
