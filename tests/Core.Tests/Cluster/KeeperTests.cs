using TimeMachine.Core.Cluster;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Cluster;

/// <summary>Nodes 1 to 3 hold the system group and one vnode, and node 1 leads both. Node 4 has left.</summary>
public sealed class KeeperTests
{
    private static readonly GroupId VNode = GroupId.Of(new VNodeId(0));
    private static readonly NodeId Left = new(4);
    private readonly Keeper _keeper = new(new ReconcilerOptions(), seed: 1);
    private readonly Dictionary<int, NodeReport> _reports = [];
    private readonly Dictionary<NodeId, AdmittedNode> _admitted = [];
    private KeeperPlan _plan = new(
        ShardPlanner.Plan([new(1), new(2), new(3)], 1, 3),
        3,
        [.. Enumerable.Range(1, 4).Select(node => new KeeperNode(new NodeId(node), $"n{node}", IsIn: node < 4))]);

    public KeeperTests()
    {
        for (var node = 1; node <= 4; node++)
        {
            _admitted[new NodeId(node)] = new AdmittedNode((ulong)node, IsRetired: node == 4, SilentMs: 700);
            _reports[node] = new NodeReport { Node = new NodeId(node), Tag = (uint)node, LevelMax = new(2) };
        }

        _reports[1] = _reports[1] with { Replicas = [ALeader(GroupId.System), ALeader(VNode)] };
    }

    [Fact]
    public void A_cluster_that_is_as_planned_gets_no_order()
    {
        Decide();

        AssertNone(Decide());
    }

    [Fact]
    public void The_keeper_rests_after_many_empty_rounds_until_a_report_is_missing()
    {
        _reports[1] = _reports[1] with { Replicas = [ALeader(GroupId.System)] };
        Array.ForEach([1, 2, 3], node => _reports[node] = _reports[node] with { MayLead = true });
        for (var round = 0; round < 30; round++)
        {
            Assert.False(_keeper.MayRest);
            AssertNone(Decide());
        }

        Assert.True(_keeper.MayRest);
        _reports.Remove(3);
        Decide();

        Assert.False(_keeper.MayRest);
    }

    [Fact]
    public void Missing_reports_cause_no_order()
    {
        _reports.Remove(2);
        _reports.Remove(3);

        AssertNone(Decide());
    }

    [Fact]
    public void A_new_disk_is_admitted_before_the_replicas_of_the_old_one_are_removed()
    {
        _reports[3] = _reports[3] with { Tag = 33 };

        var before = Decide();
        _admitted[new NodeId(3)] = new AdmittedNode(33, IsRetired: false, SilentMs: 0);
        var after = Decide();

        Assert.Equal([new NodeAdmission(_plan.Nodes[2], 33, new FeatureLevel(2), 700)], before.Admissions);
        Assert.Empty(before.Steps);
        Assert.Empty(after.Admissions);
        Assert.Equal([Removal(GroupId.System, 3), Removal(VNode, 3)], after.Steps);
    }

    [Fact]
    public void A_node_that_cannot_read_the_level_is_not_admitted()
    {
        _reports[3] = _reports[3] with { Tag = 33, LevelMax = new FeatureLevel(1) };

        Assert.Empty(Decide().Admissions);
    }

    [Fact]
    public void A_member_that_its_node_has_ended_is_removed_unless_a_node_is_expected()
    {
        _reports[3] = _reports[3] with { Dead = [IdOf(VNode, 3)] };

        _plan = _plan with { ExpectsNode = true };
        var waiting = Decide();
        _plan = _plan with { ExpectsNode = false };

        Assert.Empty(waiting.Steps);
        Assert.Equal([Removal(VNode, 3)], Decide().Steps);
    }

    [Fact]
    public void A_refused_step_is_decided_again_with_another_id_for_the_same_disk()
    {
        ChangeLeader(leader => leader with { Members = [Voter(VNode, 1), Voter(VNode, 2)] });

        var first = Assert.Single(Decide().Steps).Step;
        var meanwhile = Decide();
        _keeper.OnRefused(first);
        var second = Assert.Single(Decide().Steps).Step;

        Assert.Empty(meanwhile.Steps);
        Assert.Equal(ReconcileKind.AddLearner, second.Kind);
        Assert.NotEqual(first.Replica, second.Replica);
        Assert.True(_reports[3].Owns(first.Replica) && _reports[3].Owns(second.Replica));
    }

    [Fact]
    public void A_node_is_retired_only_when_every_group_has_reported_that_it_has_left()
    {
        _admitted[Left] = _admitted[Left] with { IsRetired = false };
        _reports[4] = _reports[4] with { Replicas = [AReplica(VNode, 4)] };
        var all = _reports[1];

        _reports[1] = all with { Replicas = [all.Replicas[0]] };
        var withoutLeader = Decide();
        _reports[1] = all;
        ChangeLeader(leader => leader with { Members = [.. leader.Members, Voter(VNode, 4)] });
        var whileMember = Decide();
        _reports[1] = all;

        Assert.Empty(withoutLeader.Retirements);
        Assert.Empty(whileMember.Retirements);
        Assert.Equal([_plan.Nodes[3]], Decide().Retirements);
    }

    [Fact]
    public void A_node_without_replicas_is_not_retired_while_no_leader_of_the_system_group_reports()
    {
        _admitted[Left] = _admitted[Left] with { IsRetired = false };
        _reports[1] = _reports[1] with { Replicas = [ALeader(VNode)] };

        Assert.Empty(Departures.GroupsHolding(Left, 1, new ClusterReports(_reports.Values)));
        Assert.Empty(Decide().Retirements);
    }

    [Theory]
    [InlineData(true, 700, true)]
    [InlineData(false, 599_999, false)]
    [InlineData(false, 600_000, true)]
    public void A_vnode_without_a_leader_holds_a_leaving_node_until_it_reports_no_replica_or_is_away(
        bool reports, long silentMs, bool isRetired)
    {
        _admitted[Left] = new AdmittedNode(4, IsRetired: false, silentMs);
        _reports[1] = _reports[1] with { Replicas = [ALeader(GroupId.System)] };
        _reports.Remove(reports ? 0 : 4);

        var holding = Departures.GroupsHolding(Left, 1, new ClusterReports(_reports.Values));

        Assert.Equal(reports ? [] : [VNode], holding);
        Assert.Equal(isRetired, Decide().Retirements.Contains(_plan.Nodes[3]));
    }

    [Fact]
    public void A_retired_node_that_leads_a_vnode_is_admitted_again()
    {
        _reports[4] = _reports[4] with { Replicas = [ALeader(VNode) with { Replica = IdOf(VNode, 4) }] };

        Assert.Equal(Left, Assert.Single(Decide().Admissions).Node.Node);
    }

    [Theory]
    [InlineData(600_000, true, 2, true)]
    [InlineData(599_999, true, 2, false)]
    [InlineData(600_000, false, 2, false)]
    [InlineData(600_000, true, 3, false)]
    public void A_silent_node_is_away_after_its_time_if_enough_nodes_run_and_it_does_not_hold_the_level(
        long silentMs, bool hasSpare, ushort levelMax, bool isAway)
    {
        _plan = _plan with { Nodes = [.. _plan.Nodes.Select(node => node with { IsIn = node.IsIn || hasSpare })] };
        _admitted[Left] = _admitted[Left] with { IsRetired = !hasSpare };
        _admitted[new NodeId(3)] = new AdmittedNode(3, IsRetired: false, silentMs);
        _reports.Remove(3);
        _reports.Keys.ToList().ForEach(node => _reports[node] = _reports[node] with { LevelMax = new(levelMax) });

        Assert.Equal(isAway ? [_plan.Nodes[2]] : [], Decide().Retirements);
    }

    [Fact]
    public void A_new_keeper_gives_the_replica_of_an_away_node_to_another_and_admits_the_node_when_it_returns()
    {
        _plan = _plan with { Nodes = [.. _plan.Nodes.Select(node => node with { IsIn = true })] };
        _admitted[Left] = _admitted[Left] with { IsRetired = false };
        _admitted[new NodeId(3)] = new AdmittedNode(3, IsRetired: true, SilentMs: 0);
        var system = ALeader(GroupId.System);
        system = system with { Members = [.. system.Members, Voter(GroupId.System, 4)] };
        _reports[1] = _reports[1] with { Replicas = [system, ALeader(VNode)] };
        _reports.Remove(3, out var returned);

        var step = Decide().Steps.Single(order => order.Step.Group == VNode).Step;
        _reports[3] = returned!;

        Assert.Equal((ReconcileKind.AddLearner, Left), (step.Kind, step.Node));
        Assert.Equal(new NodeId(3), Assert.Single(Decide().Admissions).Node.Node);
    }

    [Theory]
    [InlineData(3, 3, true)]
    [InlineData(4, 3, false)]
    [InlineData(3, 2, false)]
    public void A_new_cluster_gets_its_level_when_the_expected_nodes_hold_all_copies(
        int expectedNodes, int voterCount, bool isOver)
    {
        _plan = _plan with { ExpectedNodes = expectedNodes };
        ChangeLeader(leader => leader with { Members = [.. leader.Members.Take(voterCount)] });

        Assert.Equal(isOver ? new FeatureLevel(2) : null, Decide(level: 0).FirstLevel?.Level);
        Assert.Null(Decide(level: 1).FirstLevel);
    }

    [Fact]
    public void A_cluster_that_expects_no_other_node_gets_its_level_with_the_first_admission()
    {
        _admitted.Clear();

        var orders = Decide(level: 0);

        Assert.Equal((new FeatureLevel(2), CommandNumber.None), orders.FirstLevel);
        Assert.Equal(3, orders.Admissions.Count);
    }

    [Fact]
    public void A_leftover_is_ended_only_by_a_leaders_report_that_is_newer_than_the_replica()
    {
        _reports[4] = _reports[4] with { Replicas = [AReplica(VNode, 4)] };

        var first = Decide();
        var second = Decide();

        Assert.Empty(first.Leftovers);
        Assert.Equal([new Leftover(Left, VNode, IdOf(VNode, 4), new Term(5), new LogIndex(20))], second.Leftovers);
    }

    [Theory]
    [InlineData(false, 5, 10, 4)]
    [InlineData(true, 6, 10, 4)]
    [InlineData(true, 5, 21, 4)]
    [InlineData(true, 5, 10, 44)]
    public void A_replica_stays_while_its_leader_is_unsettled_it_knows_more_or_its_disk_is_unknown(
        bool isSettled, long term, long configurationIndex, uint tag)
    {
        var replica = AReplica(VNode, 4) with { Term = new(term), ConfigurationIndex = new(configurationIndex) };
        _reports[4] = _reports[4] with { Tag = tag, Replicas = [replica] };
        ChangeLeader(leader => leader with { IsSettled = isSettled });

        Decide();

        Assert.Empty(Decide().Leftovers);
    }

    [Fact]
    public void Of_two_leaders_the_one_of_the_newer_term_counts()
    {
        var newer = ALeader(VNode) with { Replica = IdOf(VNode, 2), Term = new Term(6) };
        _reports[2] = _reports[2] with { Replicas = [newer] };

        Assert.Equal(new GroupLeader(new NodeId(2), newer), new ClusterReports(_reports.Values).LeaderOf(VNode));
    }

    [Fact]
    public void A_late_order_does_not_cover_a_later_replica_of_the_group()
    {
        var order = new Leftover(Left, VNode, IdOf(VNode, 4), new Term(5), new LogIndex(20));

        Assert.True(order.Covers(AReplica(VNode, 4)));
        Assert.False(order.Covers(AReplica(VNode, 4) with { Replica = _reports[4].Replica(99) }));
    }

    [Theory]
    [InlineData(3, true, true, true, true)]
    [InlineData(4, true, true, true, false)]
    [InlineData(3, false, true, true, false)]
    [InlineData(3, true, false, true, false)]
    [InlineData(3, true, true, false, false)]
    public void Old_rows_are_needless_once_all_voters_are_committed_responsive_and_on_other_nodes(
        int thirdNode, bool isVoter, bool isHeard, bool isSettled, bool isComplete)
    {
        var third = Voter(VNode, thirdNode) with { IsVoter = isVoter, IsHeard = isHeard };
        ChangeLeader(leader => leader with { IsSettled = isSettled, Members = [.. leader.Members.Take(2), third] });
        _reports[4] = _reports[4] with { Kept = [VNode] };

        Assert.Empty(Decide().Replaced);
        Assert.Equal(isComplete, Decide().Replaced.Contains((Left, VNode)));
    }

    [Theory]
    [InlineData(ReconcileKind.Remove, 3, 10, true)]
    [InlineData(ReconcileKind.Remove, 3, 9, false)]
    [InlineData(ReconcileKind.Remove, 2, 10, false)]
    [InlineData(ReconcileKind.Remove, 4, 10, true)]
    [InlineData(ReconcileKind.Promote, 4, 10, false)]
    public void A_late_step_is_refused_in_another_configuration_or_if_it_would_cost_the_quorum(
        ReconcileKind kind, int node, long configurationIndex, bool isSafe)
    {
        var silentVoter = Voter(VNode, 3) with { IsHeard = false };
        var silentLearner = Voter(VNode, 4) with { IsVoter = false, IsHeard = false };
        var leader = ALeader(VNode) with { Members = [Voter(VNode, 1), Voter(VNode, 2), silentVoter, silentLearner] };

        var step = new ReconcileStep(VNode, kind, IdOf(VNode, node), new(node), new(configurationIndex));

        Assert.Equal(isSafe, step.IsSafeFor(leader));
    }

    [Fact]
    public void Rounds_are_quick_for_a_while_after_an_accepted_order()
    {
        _keeper.OnAccepted();

        var pauses = Enumerable.Range(0, 10).Select(_ => (Decide(), _keeper.PauseMs).PauseMs).ToList();

        Assert.Equal([.. Enumerable.Repeat(50, 9), Keeper.CalmPauseMs], pauses);
    }

    [Fact]
    public void A_report_survives_its_encoding_and_a_truncated_one_is_refused()
    {
        var report = _reports[1] with { MayLead = true, ClockSkewMs = -3, Dead = [IdOf(VNode, 1)], Kept = [VNode] };
        report = report with { LacksRoutes = true, UnappliedEntries = 5, LatenessMs = 6, Level = FeatureLevel.Floor };
        var bytes = report.Encode();

        var decoded = NodeReport.Decode([.. bytes, 7])!;

        var lists = decoded with { Replicas = report.Replicas, Dead = report.Dead, Kept = report.Kept };
        Assert.Equal(report, lists with { CutFrom = [], Disputed = [], Damaged = [] });
        Assert.Equal(report.Replicas[1], decoded.Replicas[1] with { Members = report.Replicas[1].Members });
        Assert.Equal(bytes, decoded.Encode());
        Assert.Equal([VNode], decoded.Kept);

        // The reports of version 0.5.0 end before the last two counts.
        var oldLength = bytes.Length - 2;
        Assert.Equal(bytes, NodeReport.Decode(bytes.AsSpan(0, oldLength))!.Encode());
        Assert.All(Enumerable.Range(0, oldLength), count => Assert.Null(NodeReport.Decode(bytes.AsSpan(0, count))));
    }

    private static ReplicaId IdOf(GroupId group, int node) => new(((ulong)node << 32) + (ulong)group.Value + 1);

    private static ReplicaStatus Voter(GroupId group, int node) =>
        new(IdOf(group, node), new NodeId(node), IsVoter: true, IsHeard: true, LagEntries: 0);

    private static ReplicaReport AReplica(GroupId group, int node) => new()
    {
        Group = group,
        Replica = IdOf(group, node),
        Term = new Term(5),
        ConfigurationIndex = new LogIndex(10),
        CommitIndex = new LogIndex(20),
    };

    private static ReplicaReport ALeader(GroupId group) => AReplica(group, 1) with
    {
        IsLeader = true,
        IsSettled = true,
        IsChangeable = true,
        Members = [Voter(group, 1), Voter(group, 2), Voter(group, 3)],
    };

    private static (NodeId, ReconcileStep) Removal(GroupId group, int node) =>
        (new NodeId(1), new ReconcileStep(group, ReconcileKind.Remove, IdOf(group, node), new(node), new(10)));

    private static void AssertNone(KeeperOrders orders) => Assert.Equal(
        (0, 0, 0, 0, 0),
        (orders.Admissions.Count, orders.Retirements.Count, orders.Steps.Count, orders.Leftovers.Count,
            orders.Replaced.Count));

    private void ChangeLeader(Func<ReplicaReport, ReplicaReport> change) =>
        _reports[1] = _reports[1] with { Replicas = [ALeader(GroupId.System), change(ALeader(VNode))] };

    private KeeperOrders Decide(ushort level = 2) => _keeper.Decide(
        _plan, new AdmittedNodes(new FeatureLevel(level), _admitted), new ClusterReports(_reports.Values), default);
}
