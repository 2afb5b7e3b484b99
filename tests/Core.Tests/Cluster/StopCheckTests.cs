using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

public sealed class StopCheckTests
{
    private static readonly GroupId VNode = new(4);
    private ReportedCluster _cluster = new(3);

    [Fact]
    public void Any_node_of_a_complete_cluster_may_stop() =>
        Assert.All(Enumerable.Range(1, 3), node => Assert.True(Check(node).MayStop));

    [Fact]
    public void While_one_of_three_nodes_is_down_only_that_one_may_stop()
    {
        _cluster.Down.Add(2);

        var check = Check(1);

        Assert.Equal(ReportedCluster.Groups, check.Endangered);
        Assert.Equal(
            "10 vnodes and the system group would have no majority: down, drained or stopping: n2", check.Reason);
        Assert.False(check.IsOutageUnavoidable);
        Assert.True(Check(2).MayStop);
    }

    [Fact]
    public void A_second_of_five_nodes_endangers_the_vnodes_that_both_have()
    {
        _cluster = new(5);
        _cluster.Down.Add(5);

        var shared = _cluster.PlannedOn(4).Intersect(_cluster.PlannedOn(5)).Where(group => !group.IsSystem).ToList();

        Assert.NotEmpty(shared);
        Assert.Equal(shared, Check(4).Endangered);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1_001)]
    public void A_replica_that_catches_up_is_no_copy(bool isVoter, long lagEntries)
    {
        _cluster.Add(VNode, 3, isVoter, lagEntries);

        Assert.Equal([VNode], Check(2).Endangered);
        Assert.False(Check(2).IsOutageUnavoidable);
        Assert.True(Check(3).MayStop);
    }

    [Fact]
    public void A_drained_node_holds_no_copy() => Assert.False(Check(1, leaving: 2).MayStop);

    [Fact]
    public void An_uncommitted_change_of_members_counts_against_the_stop()
    {
        _cluster.Unsettled.Add(VNode);

        Assert.Equal([VNode], Check(3).Endangered);
    }

    [Fact]
    public void The_last_replica_of_a_vnode_without_a_leader_may_not_stop()
    {
        _cluster.ReplaceDisk(1);
        _cluster.ReplaceDisk(2);

        Assert.Equal(ReportedCluster.Groups, Check(3).Endangered);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 3)]
    [InlineData(3, 1)]
    public void With_fewer_than_three_replicas_an_outage_is_unavoidable(int nodeCount, int replicaTarget)
    {
        _cluster = new(nodeCount, replicaTarget);

        Assert.Equal((false, true), (Check(1).MayStop, Check(1).IsOutageUnavoidable));
    }

    [Fact]
    public void The_leaders_of_a_node_include_that_of_the_system_group()
    {
        _cluster = new(1);

        Assert.Equal(ReportedCluster.VNodeCount + 1, Check(1).LeaderCount);
    }

    [Fact]
    public void While_one_of_three_nodes_is_full_only_that_one_may_stop()
    {
        var all = _cluster.Reports.All.Select(report => report with { IsStorageFull = report.Node.Value == 3 });
        var reports = new ClusterReports(all);

        var beside = StopCheck.Of(new NodeId(2), _cluster.Plan, reports, new HashSet<NodeId>());

        Assert.Equal("10 vnodes and the system group would have no majority: storage full: n3", beside.Reason);
        Assert.True(StopCheck.Of(new NodeId(3), _cluster.Plan, reports, new HashSet<NodeId>()).MayStop);
    }

    [Fact]
    public void Neither_the_ends_of_a_broken_link_nor_the_only_node_that_reaches_both_may_stop()
    {
        var all = _cluster.Reports.All;
        var reports = new ClusterReports([all[0], all[1], all[2] with { CutFrom = [new NodeId(2)] }]);

        var checks = all.Select(report => StopCheck.Of(report.Node, _cluster.Plan, reports, new HashSet<NodeId>()));

        Assert.DoesNotContain(checks, check => check.MayStop);
        Assert.Equal(
            [
                "10 vnodes and the system group would have no majority: a link between other nodes is broken",
                "the cluster would lose a node that cannot return: its link to n3 is broken",
                "the cluster would lose a node that cannot return: its link to n2 is broken",
            ],
            checks.Select(check => check.Reason));
    }

    [Fact]
    public void All_nodes_of_a_machine_may_be_drained_together_but_none_of_another_machine()
    {
        _cluster = new(9);
        _cluster.NameZones("aaabbbccc");

        Assert.True(Check(3, leaving: [1, 2]).MayStop);
        Assert.False(Check(4, leaving: [1, 2, 3]).MayStop);
    }

    private StopCheck Check(int node, params int[] leaving) => StopCheck.Of(
        new NodeId(node), _cluster.Plan, _cluster.Reports, leaving.Select(other => new NodeId(other)).ToHashSet());
}
