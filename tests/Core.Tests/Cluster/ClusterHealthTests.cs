using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class ClusterHealthTests
{
    private static readonly GroupId VNode = new(4);
    private ReportedCluster _cluster = new(3);

    private ClusterHealth Health => ClusterHealth.Of(_cluster.Plan, _cluster.Reports);

    private IEnumerable<string> Codes => Health.Problems.Select(problem => problem.Code);

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void A_cluster_that_is_as_planned_is_green(int nodeCount)
    {
        _cluster = new(nodeCount);

        Assert.Equal(HealthStatus.Green, Health.Status);
    }

    [Fact]
    public void One_lost_vnode_is_red()
    {
        _cluster.Lose(VNode);

        Assert.Equal(HealthStatus.Red, Health.Status);
        Assert.Equal([VNode], Health.Leaderless);
        Assert.Empty(Health.UnderReplicated);
    }

    [Fact]
    public void A_node_that_is_down_leaves_too_few_copies()
    {
        _cluster.Down.Add(3);

        Assert.Equal(HealthStatus.Yellow, Health.Status);
        Assert.Equal(["nodes_down", "vnodes_under_replicated", "system_group_under_replicated"], Codes);
    }

    [Fact]
    public void A_learner_is_no_copy()
    {
        _cluster.Add(VNode, 3, isVoter: false);

        Assert.Equal([VNode], Health.UnderReplicated);
    }

    [Fact]
    public void A_node_without_a_majority_names_the_missing_nodes()
    {
        _cluster.Down.UnionWith([2, 3]);

        Assert.Equal(["vnodes_leaderless", "system_group_leaderless", "nodes_down"], Codes);
        Assert.Equal("1 of 3 nodes runs; waiting for n2, n3", Health.Attendance);
    }

    [Fact]
    public void One_node_alone_has_too_few_nodes_but_no_missing_replica()
    {
        _cluster = new(1);

        Assert.Equal(["too_few_nodes"], Codes);
    }

    [Fact]
    public void A_leader_of_the_round_before_counts_while_its_node_responds()
    {
        var before = _cluster.Reports;
        _cluster.Lose(VNode);

        var whileUp = ClusterHealth.Of(_cluster.Plan, _cluster.Reports, before);
        _cluster.Down.Add(before.LeaderOf(VNode)!.Node.Value);

        Assert.Empty(whileUp.Leaderless);
        Assert.Equal([VNode], ClusterHealth.Of(_cluster.Plan, _cluster.Reports, before).Leaderless);
    }

    [Fact]
    public void Too_few_zones_are_one_problem()
    {
        _cluster.NameZones("aab");

        Assert.StartsWith("The nodes are in 2 zone(s)", Assert.Single(Health.Problems).Message);
    }

    [Theory]
    [InlineData(new[] { 1, 2, 4 }, HealthStatus.Green)]
    [InlineData(new[] { 1, 2, 3, 4, 5 }, HealthStatus.Green)]
    [InlineData(new[] { 2, 3, 4 }, HealthStatus.Yellow)]
    [InlineData(new[] { 1, 2, 3, 4 }, HealthStatus.Yellow)]
    public void A_group_with_half_of_its_voters_in_one_zone_is_yellow(int[] voters, HealthStatus expected)
    {
        _cluster = new(5);
        _cluster.NameZones("abbcc");

        _cluster.SetVoters(GroupId.System, voters);

        Assert.Equal(expected, Health.Status);
        Assert.All(Health.Problems, problem => Assert.EndsWith("one zone may stop the system group.", problem.Message));
    }

    [Fact]
    public void A_move_within_a_zone_is_yellow_before_it_begins()
    {
        _cluster = new(4);
        _cluster.NameZones("abca");

        _cluster.SetVoters(VNode, [_cluster.PlannedOn(1).Contains(VNode) ? 4 : 1, 2, 3]);

        Assert.Equal(["zones"], Codes);
    }

    [Fact]
    public void The_worst_problem_decides()
    {
        var health = Health.With([new("mild", "Mild."), new("grave", "Grave.", HealthStatus.Red)]);

        Assert.Equal((HealthStatus.Red, "grave"), (health.Status, health.Problems[0].Code));
    }
}
