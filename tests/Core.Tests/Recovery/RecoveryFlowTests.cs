using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Node;
using static TimeMachine.Core.Tests.Recovery.LoopCluster;

namespace TimeMachine.Core.Tests.Recovery;

public sealed class RecoveryFlowTests
{
    [Fact]
    public void The_survivor_brings_back_both_groups_and_the_report_covers_the_lost_job()
    {
        var lost = new LostMajority();
        var cluster = lost.Cluster;

        var recovery = cluster.Recover();
        lost.Refill();

        Assert.Equal([GroupId.System, VNode], recovery.Restarts.Select(static order => order.Group));
        Assert.Equal(1, recovery.Restarts[1].ItemCount);
        Assert.InRange(lost.LostAt - recovery.Restarts[1].KeptUntil, 0, 5_000);
        Assert.NotNull(cluster.Find("kept"));
        Assert.Null(cluster.Find("lost"));
        Assert.True(cluster.Create("new", delayMs: 100).IsOk);
        cluster.RunUntil(() => cluster.SentCount("new") == 1);
        Assert.Empty(cluster.Decide().Restarts);
    }

    [Fact]
    public void The_report_counts_the_entries_that_a_restarted_survivor_keeps_but_has_not_applied()
    {
        var cluster = new LoopCluster();
        cluster.Run(3_000);
        Assert.True(cluster.Create("kept").IsOk);
        cluster.Run(100);
        cluster.Kill(2);
        cluster.Kill(3);
        cluster.Start(1, cluster.Kill(1));
        cluster.Run(1_000);

        var order = cluster.Recover().Restarts[1];

        Assert.Equal(0, order.ItemCount);
        Assert.InRange(order.UnappliedCount, 1, order.LastIndex.Value);
        Assert.NotNull(cluster.Find("kept"));
    }

    [Fact]
    public void Groups_without_a_survivor_restart_empty_and_reuse_no_version()
    {
        var lost = new LostMajority();
        var cluster = lost.Cluster;
        cluster.Kill(1);
        Array.ForEach([1, 2, 3], cluster.StartEmpty);

        var recovery = cluster.Recover();
        cluster.RunUntil(() => cluster.IsComplete);

        Assert.All(recovery.Restarts, static order => Assert.Equal(default, (order.HasSurvivor, order.KeptUntil)));
        Assert.Null(cluster.Find("kept"));
        Assert.True(cluster.Call(GroupId.System, new SystemCall(NodeWorld.Put(1_000_000))).IsNew);
        cluster.Run(500);
        Assert.True(cluster.Create("lost").Version > lost.Lost.Version);
    }

    [Fact]
    public void A_vnode_whose_only_replica_is_damaged_restarts_empty_and_its_rows_stay()
    {
        var cluster = new LoopCluster(nodeCount: 1);
        var disk = cluster.Running[1].Disk;
        cluster.Create("a");
        disk.Rows.Damaged.Add(cluster[1].Core.Find(VNode)!.Id);
        cluster.RunUntil(() => cluster[1].Stopped.Count == 1);

        var recovery = cluster.Recover();
        cluster.Run(3_000);

        Assert.Equal(VNode, Assert.Single(recovery.Restarts).Group);
        Assert.True(cluster.Create("a").IsNew);
        Assert.Equal(0, cluster[1].DamagedCount);
        Assert.Equal([VNode], disk.Rows.ListSetAside());
    }

    [Fact]
    public void A_group_with_a_majority_is_not_restarted_even_before_its_election()
    {
        var cluster = new LoopCluster();
        cluster.Kill(1);
        cluster.Start(2, cluster.Kill(2));
        cluster.Start(3, cluster.Kill(3));

        Assert.Empty(cluster.LeadersOf(VNode));
        Assert.Empty(cluster.Decide().Restarts);
    }

    [Fact]
    public void Versions_and_offsets_of_lost_changes_are_not_used_again()
    {
        var last = default(JobAnswer);
        var lost = new LostMajority(
            after: cluster => last = Enumerable.Range(0, 20).Select(n => cluster.Create($"{n}")).ToList()[^1]);

        lost.Cluster.Recover();
        var created = lost.Cluster.Create("lost");

        Assert.True(created.Version > last.Version);
        Assert.True(created.Offset > last.Offset);
    }

    [Fact]
    public void An_event_position_of_the_lost_entries_stays_a_gap_when_the_log_has_grown_past_it()
    {
        var seen = default(ChangePosition);
        var lost = new LostMajority(after: cluster => seen = ChangesOn(cluster[cluster.LeadersOf(VNode).Max()]).Head);
        var cluster = lost.Cluster;

        cluster.Recover();
        lost.Refill();
        Assert.All(Enumerable.Range(0, 20), n => Assert.True(cluster.Create($"{n}").IsOk));
        cluster.Run(2_000);
        cluster.Start(3, cluster.Kill(3));
        cluster.Run(2_000);

        Assert.All([1, 2, 3], node => Assert.True(ChangesOn(cluster[node]).Floor > seen));
        Assert.Single(cluster.Running.Values.Select(static node => ChangesOn(node.Loop).Head.Value).Distinct());
    }

    [Fact]
    public void A_job_that_the_lost_majority_has_sent_is_repeated_with_its_id_unless_it_is_at_most_once()
    {
        var lost = new LostMajority(
            before: static cluster =>
            {
                cluster.Create("twice", delayMs: 5_000);
                cluster.Create("once", delayMs: 5_000, DeliveryMode.AtMostOnce);
                cluster.Create("later", delayMs: 15_000, DeliveryMode.AtMostOnce);
            },
            after: static cluster => cluster.RunUntil(() => cluster.Sent.Count == 2));
        var cluster = lost.Cluster;

        cluster.Recover();
        cluster.Create("overdue", delayMs: -60_000, DeliveryMode.AtMostOnce);
        cluster.RunUntil(() => cluster.SentCount("later") == 1);

        Assert.Equal((2, 1, 1), (cluster.SentCount("twice"), cluster.SentCount("once"), cluster.SentCount("overdue")));
        Assert.Equal(4, cluster.Sent.DistinctBy(static sent => (sent.Key, sent.Version, sent.Salt)).Count());
        Assert.Equal(JobState.Unknown, cluster.Find("once")!.State);
        Assert.True(cluster.Call(VNode, cluster.Request(JobRequestKind.Redrive, "once")).IsOk);
        cluster.RunUntil(() => cluster.SentCount("once") == 2);
    }

    [Fact]
    public void The_routes_that_a_backup_reads_know_of_their_loss()
    {
        var cluster = new LostMajority().Cluster;
        Assert.Empty(cluster[1].Core.Routes.Losses.TimesMs);

        cluster.Recover();
        cluster.Run(3_000);

        Assert.Single(cluster[1].Core.Routes.Losses.TimesMs);
    }

    [Fact]
    public void A_node_whose_routes_are_newer_than_the_survivor_follows_the_recovered_system_group()
    {
        var other = RouteKey.Of("shop", "other");
        var lost = new LostMajority();
        var cluster = lost.Cluster;
        var newer = cluster[1].Core.Routes.Revision.Value + (100 * CommandNumber.PositionsMax);
        cluster[1].Core.Routes.Put(NodeWorld.ARoute() with { Key = other, Revision = new CommandNumber(newer) });

        cluster.Recover();

        Assert.False(cluster[1].Core.Routes.TryGet(other, out _));
        Assert.True(cluster[1].Core.Routes.Revision.Value > newer);
    }

    [Fact]
    public void A_recovery_that_a_crash_interrupts_at_any_step_can_be_repeated()
    {
        var lost = new LostMajority();
        var cluster = lost.Cluster;
        var interrupted = 0;

        for (var steps = 0; cluster.Decide() is { Restarts.Count: > 0 } recovery; steps++, interrupted++)
        {
            cluster.Fence(recovery);
            for (var left = steps / 2; left > 0 && !cluster.Restart(recovery); left--)
            {
                cluster.Step();
            }

            cluster.Start(1, cluster.Kill(1));
        }

        lost.Refill();
        Assert.True(interrupted > 2);
        Assert.NotNull(cluster.Find("kept"));
        Assert.True(cluster.Create("lost").Version > lost.Lost.Version);
    }

    [Fact]
    public void A_group_can_be_recovered_a_second_time()
    {
        var lost = new LostMajority();
        var cluster = lost.Cluster;
        cluster.Recover();
        lost.Refill();
        var between = cluster.Create("between");
        cluster.Run(500);
        cluster.Kill(1);
        cluster.Kill(2);
        cluster.Run(2_000);

        var recovery = cluster.Recover();

        Assert.All(recovery.Restarts, static order => Assert.Equal((2, 3), (order.Generation, order.Node.Value)));
        Assert.Equal(between.Version, cluster.Find("between")!.Version);
    }

    private static ReplicaChanges ChangesOn(NodeLoop loop) =>
        Assert.Single(loop.Core.ReadChanges([], new Dictionary<VNodeId, NodeId>(), loop.Now));
}
