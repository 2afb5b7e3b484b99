using CsCheck;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Cluster;

/// <summary>A layout has one letter for each node: its zone, or a hyphen for none.</summary>
public sealed class ZoneTests
{
    [Fact]
    public void With_three_zones_none_holds_a_majority_and_the_nodes_of_a_zone_share_its_load()
    {
        Gen.Select(Gen.Char['a', 'd'].Array[0, 9], Gen.Int[1, 70]).SampleFixed(
            (more, vnodeCount) =>
            {
                var layout = "abc" + new string(more);
                var (nodes, zones) = (NodesOf(layout), ZonesOf(layout));

                var map = ShardPlanner.Plan(nodes, vnodeCount, 3, ShardPlanner.Plan(nodes, vnodeCount, 3), zones);

                Assert.All(Rows(map), row => Assert.Equal(3, row.DistinctBy(node => layout[node.Value - 1]).Count()));
                Assert.All(nodes.GroupBy(node => layout[node.Value - 1]), zone =>
                {
                    var loads = zone.Select(node => Rows(map).Count(row => row.Contains(node))).ToList();
                    Assert.InRange(loads.Max() - loads.Min(), 0, 1);
                });
                Assert.Equal(map, ShardPlanner.Plan(nodes, vnodeCount, 3, map, zones));
            },
            iter: 200);
    }

    [Theory]
    [InlineData("-----")]
    [InlineData("aabbb")]
    [InlineData("abcde")]
    public void Zones_that_forbid_nothing_leave_the_placement_as_it_is(string layout) => Assert.Equal(
        ShardPlanner.Plan(NodesOf(layout), 64, 3), ShardPlanner.Plan(NodesOf(layout), 64, 3, null, ZonesOf(layout)));

    [Theory]
    [InlineData("-----", "4")]
    [InlineData("aabbcc", "4")]
    [InlineData("aabbcc", "56")]
    public void Substitutes_take_the_replicas_of_absent_nodes_and_no_other_replica_moves(string layout, string absent)
    {
        var map = ShardPlanner.Plan(NodesOf(layout), 64, 3, null, ZonesOf(layout));
        var remaining = NodesOf(layout).Where(node => !absent.Contains((char)('0' + node.Value))).ToArray();

        var healed = ShardPlanner.Substitute(map, remaining, ZonesOf(layout));

        Assert.All(Rows(map).Zip(Rows(healed)), pair =>
        {
            Assert.Empty(pair.First.Intersect(remaining).Except(pair.Second));
            Assert.Equal(3, pair.Second.Intersect(remaining).Count());
        });
    }

    [Theory]
    [InlineData("---", 3, "")]
    [InlineData("aabbcc", 5, "")]
    [InlineData("abc-", 3, "1 of 4 nodes have no zone")]
    [InlineData("aab", 3, "The nodes are in 2 zone(s), and 3 are needed")]
    [InlineData("aaabc", 5, "One zone holds at least half of the 5 replica(s) of a vnode")]
    public void A_layout_in_which_one_zone_can_stop_a_vnode_has_a_warning(string layout, int replicas, string reason) =>
        Assert.Equal(reason, ZonesOf(layout).WarningFor(NodesOf(layout), replicas).Split(':')[0]);

    [Theory]
    [InlineData("abcaa", 3)]
    [InlineData("abcabc", 5)]
    [InlineData("abcbcaa", 7)]
    public void No_zone_holds_a_majority_of_any_group_while_the_cluster_grows(string layout, int systemVoters)
    {
        var cluster = new FakeCluster(vnodeCount: 32, nodeCount: 3) { Zones = ZonesOf(layout) };
        cluster.Settle();
        cluster.LagOfNewLearners = 100_000;
        cluster.Stepped = voters => Assert.All(
            voters.CountBy(voter => layout[voter.Node.Value - 1]), zone => Assert.True(zone.Value * 2 <= voters.Count));

        cluster.SetNodes([.. Enumerable.Range(1, layout.Length)]);
        for (var wave = 0; wave < 10 * layout.Length; wave++)
        {
            cluster.Settle();
            cluster.CatchUp(layout.Length - (wave % layout.Length));
        }

        cluster.ShouldBeAsPlanned();
        Assert.Equal(systemVoters, cluster.ReplicasOf(GroupId.System).Count(member => member.IsVoter));
    }

    [Fact]
    public void No_machine_keeps_two_replicas_of_a_vnode_after_nodes_join_and_leave()
    {
        const string Layout = "aaabbbcccddd";
        int[][] stages = [[.. Enumerable.Range(1, 12)], [4, 5, 6, 7, 8, 9, 10, 11], [5, 9, 12], [1, 2, 5, 8]];
        var cluster = new FakeCluster(vnodeCount: 32, nodeCount: 3) { Zones = ZonesOf(Layout) };
        cluster.Settle();

        foreach (var nodes in stages)
        {
            cluster.SetNodes(nodes);
            cluster.Settle();

            Assert.All(cluster.Groups.Skip(1), group => Assert.Equal(1, LargestShareOf(cluster.ReplicasOf(group))));
            AssertNoMajority([.. cluster.ReplicasOf(GroupId.System).Where(member => member.IsVoter)]);

            // The cluster was formed on one machine, so only the later stages can be checked at each step.
            cluster.Stepped = AssertNoMajority;
        }

        static void AssertNoMajority(List<ReplicaStatus> voters) =>
            Assert.InRange(LargestShareOf(voters), 1, voters.Count / 2);

        static int LargestShareOf(IEnumerable<ReplicaStatus> members) =>
            members.CountBy(member => Layout[member.Node.Value - 1]).Max(machine => machine.Value);
    }

    [Theory]
    [InlineData("aabbcc", 0, false)]
    [InlineData("aabbcc", 1, false)]
    [InlineData("abcabc", 1, true)]
    [InlineData("aaabbb", 1, true)]
    public void The_first_start_lasts_while_a_zone_has_a_majority_that_the_plan_will_end(
        string layout, int group, bool isOver)
    {
        var cluster = new ReportedCluster(layout.Length);
        cluster.NameZones(layout);
        cluster.SetVoters(new GroupId(group), [1, 2, 3]);
        var reports = new ClusterReports(cluster.Reports.All.Select(report => report with { LevelMax = new(2) }));
        var admitted = new AdmittedNodes(FeatureLevel.None, new Dictionary<NodeId, AdmittedNode>());

        var level = FirstStart.LevelOf(cluster.Plan with { ExpectedNodes = layout.Length }, admitted, reports);

        Assert.Equal(isOver, level is not null);
    }

    private static NodeId[] NodesOf(string layout) => [.. layout.Select((_, index) => new NodeId(index + 1))];

    private static NodeZones ZonesOf(string layout) => new(NodesOf(layout).Where(node => layout[node.Value - 1] != '-')
        .ToDictionary(node => node, node => layout[(node.Value - 1)..node.Value]));

    private static IEnumerable<NodeId[]> Rows(ShardMap map) =>
        Enumerable.Range(0, map.VNodeCount).Select(vnode => map.ReplicasOf(new VNodeId(vnode)).ToArray());
}
