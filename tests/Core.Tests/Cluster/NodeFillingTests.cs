using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Tests.Cluster;

/// <summary>Node 3 starts. Its first disk, with the tag 3, was filled.</summary>
public sealed class NodeFillingTests
{
    private static readonly GroupId Last = new(ReportedCluster.VNodeCount);
    private ReportedCluster _cluster = new(3);
    private NodeFilling _filling = new(filledTag: 3);
    private MonoMs _now;

    [Theory]
    [InlineData(3u)]
    [InlineData(0u)]
    public void A_node_that_has_its_replicas_is_complete_at_once(uint filledTag)
    {
        _filling = new(filledTag);

        Assert.Equal("", Observe());
        Assert.Equal((true, 3u), (_filling.IsComplete, _filling.FilledTag));
    }

    [Theory]
    [InlineData(false, 0, true)]
    [InlineData(true, 1_001, true)]
    [InlineData(true, 0, false)]
    public void A_new_disk_waits_for_its_last_vote(bool isVoter, long lagEntries, bool isSettled)
    {
        ReplaceDiskAndFillAllBut(Last);
        _cluster.Add(Last, 3, isVoter, lagEntries);
        _cluster.Unsettled.UnionWith(isSettled ? [] : [Last]);

        var before = Observe();
        _cluster.Add(Last, 3);
        _cluster.Unsettled.Clear();

        Assert.Equal("the node is being filled: it is up to date in 9 of its 10 vnodes", before);
        Assert.Equal(("", 103u), (Observe(), _filling.FilledTag));
    }

    [Fact]
    public void A_new_disk_waits_until_its_own_log_has_its_last_promotion()
    {
        ReplaceDiskAndFillAllBut(Last);
        _cluster.Add(Last, 3);
        var (reports, voting) = (_cluster.Reports, _cluster.VotingOn(3));
        voting.Remove(Last);

        var wait = _filling.Observe(_cluster.Plan, reports, reports.Of(new NodeId(3))!, voting, _now);

        Assert.Equal("the node is being filled: it is up to date in 9 of its 10 vnodes", wait);
    }

    [Fact]
    public void A_restart_does_not_end_the_filling()
    {
        ReplaceDiskAndFillAllBut(Last);
        Observe();

        _filling = new(_filling.FilledTag);

        Assert.NotEqual("", ObserveForLong());
    }

    [Fact]
    public void A_new_disk_must_vote_in_the_system_group_of_three_nodes()
    {
        ReplaceDiskAndFillAllBut(GroupId.System);
        _cluster.Add(GroupId.System, 3, isVoter: false);

        Assert.EndsWith("10 of its 10 vnodes, and waits for the system group", Observe(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_learner_of_a_complete_system_group_needs_no_vote()
    {
        (_cluster, _filling) = (new(4), new(filledTag: 0));

        Assert.Equal("", Observe(node: 4));
    }

    [Fact]
    public void A_new_disk_waits_for_a_vnode_that_has_no_leader()
    {
        ReplaceDiskAndFillAllBut(Last);
        _cluster.Lose(Last);

        Assert.EndsWith("and 1 vnodes have no leader", ObserveForLong(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_disk_waits_until_the_replicas_of_the_old_one_are_rebuilt_on_another_node()
    {
        _cluster.Replan(4);
        var moved = ReportedCluster.Groups.Except(_cluster.PlannedOn(3)).ToList();
        ReplaceDiskAndFillAllBut(null);

        var whileLost = Observe();
        moved.ForEach(group => _cluster.Remove(group, 3));
        var whileShort = Observe();
        moved.ForEach(group => _cluster.Add(group, 4));

        Assert.EndsWith("vnodes of other nodes have their replicas", whileLost, StringComparison.Ordinal);
        Assert.Equal((whileLost, ""), (whileShort, Observe()));
    }

    [Fact]
    public void A_complete_node_stays_complete()
    {
        Observe();

        _cluster.Lose(Last);
        _cluster.Remove(new GroupId(1), 3);

        Assert.Equal("", Observe());
    }

    [Fact]
    public void A_filled_disk_waits_only_briefly_for_a_lost_vnode()
    {
        _cluster.Lose(Last);

        Assert.NotEqual("", Observe());
        Assert.Equal("", ObserveForLong());
    }

    [Fact]
    public void A_disk_without_a_mark_need_not_wait_for_a_lost_vnode_in_which_it_votes()
    {
        (_cluster, _filling) = (new(5), new(filledTag: 0));
        var lost = _cluster.PlannedOn(3)[1];
        _cluster.Down.UnionWith(
            _cluster.Plan.Target.ReplicasOf(lost.VNode).ToArray().Select(node => node.Value).Except([3]));

        Assert.Equal("", ObserveForLong());
    }

    [Fact]
    public void No_vnode_counts_as_lost_while_most_nodes_are_down()
    {
        _cluster.Down.UnionWith([1, 2]);

        Assert.NotEqual("", ObserveForLong());
    }

    [Fact]
    public void A_filled_disk_waits_until_it_has_caught_up()
    {
        _cluster.Add(Last, 3, lagEntries: 5_000);

        Assert.Equal("the node catches up: it is up to date in 9 of its 10 vnodes", ObserveForLong());
    }

    [Fact]
    public void A_busy_node_is_complete_once_it_has_what_was_committed_one_round_ago()
    {
        var rounds = new (int Own, int Others)[] { (100, 200), (199, 300), (300, 400) };

        var waits = rounds.Select(round => ObserveWith(report => report with
        {
            Replicas =
            [
                .. report.Replicas.Select(replica => replica with
                {
                    CommitIndex = new LogIndex(report.Node.Value == 3 && !replica.IsLeader ? round.Own : round.Others),
                }),
            ],
        }));

        Assert.Equal([false, false, true], waits.Select(static wait => wait.Length == 0).ToList());
    }

    [Fact]
    public void A_node_waits_until_it_has_applied_its_entries()
    {
        var wait = ObserveWith(static report => report with { UnappliedEntries = 1_001 });

        Assert.Equal(("the node catches up: it has 1001 entries to apply", ""), (wait, Observe()));
    }

    [Fact]
    public void A_node_that_cannot_catch_up_names_its_full_storage()
    {
        _cluster.Add(Last, 3, lagEntries: 5_000);

        var wait = ObserveWith(static report => report with { IsStorageFull = true });

        Assert.EndsWith("9 of its 10 vnodes; its storage is full", wait, StringComparison.Ordinal);
    }

    [Fact]
    public void A_filled_disk_waits_for_a_missing_replica_but_not_for_one_that_moves()
    {
        _cluster = new(5);
        var group = _cluster.PlannedOn(3)[1];
        _cluster.Remove(group, 3);

        var whileMissing = Observe();
        _cluster.Add(group, Enumerable.Range(1, 5).First(node => !_cluster.PlannedOn(node).Contains(group)));

        Assert.NotEqual("", whileMissing);
        Assert.Equal("", Observe());
    }

    [Fact]
    public void A_node_outside_the_plan_is_not_filled()
    {
        _filling = new(filledTag: 0);
        var reports = _cluster.Reports;
        var plan = _cluster.Plan with { Nodes = [.. _cluster.Plan.Nodes.Select(node => node with { IsIn = false })] };

        Assert.NotEqual("", _filling.Observe(plan, reports, reports.All[2], _cluster.VotingOn(3), _now));
        Assert.False(_filling.IsComplete);
    }

    private void ReplaceDiskAndFillAllBut(GroupId? left)
    {
        _cluster.ReplaceDisk(3);
        _cluster.PlannedOn(3).FindAll(group => group != left).ForEach(group => _cluster.Add(group, 3));
    }

    private string ObserveForLong()
    {
        Observe();
        _now += NodeFilling.LeaderlessMsMax;
        return Observe();
    }

    private string Observe(int node = 3) => ObserveWith(static report => report, node);

    private string ObserveWith(Func<NodeReport, NodeReport> change, int node = 3)
    {
        var reports = new ClusterReports(_cluster.Reports.All.Select(change));
        return _filling.Observe(_cluster.Plan, reports, reports.Of(new NodeId(node))!, _cluster.VotingOn(node), _now);
    }
}
