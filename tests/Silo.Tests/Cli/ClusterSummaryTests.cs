using TimeMachine.Cli.Commands;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Cli;

public sealed class ClusterSummaryTests
{
    private const string Counts = "2 vnodes: 0 without a leader, 0 without all their replicas";

    [Theory]
    [InlineData("", Counts)]
    [InlineData("e", Counts)]
    [InlineData("d", Counts + "; WARNING: 1 with a replica on a node that does not respond")]
    [InlineData("b", Counts + "; WARNING: 2 with a replica on a node that does not respond")]
    public void The_summary_counts_the_vnodes_with_a_replica_on_an_absent_node(string absent, string expected)
    {
        string[] names = ["a", "b", "c", "d", "e"];
        var nodes = names.Select(name => new NodeStatus(name, name != absent, IsPlanned: true, name != absent, 0, 0));
        var cluster = new ClusterStatus(3, 3, [.. nodes], [VNodeOn("a", "b", "c"), VNodeOn("a", "b", "d")]);

        Assert.Equal(expected, ClusterWait.SummaryOf(cluster));
    }

    private static VNodeStatus VNodeOn(params string[] nodes) =>
        new(nodes[0], [.. nodes.Select(static node => new ReplicaStatus(node, IsVoter: true, LagEntries: 0))]);
}
