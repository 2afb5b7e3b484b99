using TimeMachine.Core.Calls;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Tests.Node;
using static TimeMachine.Core.Tests.Recovery.LoopCluster;

namespace TimeMachine.Core.Tests.Recovery;

/// <summary>A replica with damaged rows and an intact log goes on voting until it has new rows.</summary>
public sealed class RepairTests
{
    private static readonly LogOptions ShortLog = new() { SlotsMax = 16, RetainBytes = 1, RetainMs = 1 };
    private readonly LoopCluster _cluster;
    private readonly int _leader;
    private readonly int _second;
    private readonly int _third;

    public RepairTests()
    {
        _cluster = AnOldCluster();
        _leader = Assert.Single(_cluster.LeadersOf(VNode));
        _second = (_leader % 3) + 1;
        _third = (_second % 3) + 1;
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void An_idle_replica_gets_new_rows_and_no_member_changes(bool isLeader, bool isOfSystem)
    {
        var group = isOfSystem ? GroupId.System : VNode;
        var leader = Assert.Single(_cluster.LeadersOf(group));
        var harmed = isLeader ? leader : (leader % 3) + 1;
        var members = Raft(harmed, group).ConfigurationIndex;

        _cluster[harmed].LoseRows(group);

        Assert.Equal(1, _cluster[harmed].DamagedCount);
        ShouldHeal("old");
        Assert.Equal(members, Raft(harmed, group).ConfigurationIndex);
    }

    [Fact]
    public void A_leader_that_finds_damage_while_it_fills_a_new_disk_keeps_the_majority()
    {
        Damage(_leader);

        _cluster.Kill(_third);
        _cluster.StartEmpty(_third);

        _cluster.RunUntil(() => Raft(_leader).LacksRows);
        ShouldHeal("old");
    }

    [Fact]
    public void One_intact_replica_repairs_two_while_jobs_arrive()
    {
        Damage(_leader);
        Damage(_second);

        var ids = Enumerable.Range(0, 150).Select(static number => $"{number}").ToArray();
        Assert.All(ids, id => _cluster.RunUntil(() => _cluster.Create(id).IsOk));

        ShouldHeal(ids);
    }

    [Fact]
    public void A_damaged_replica_passes_on_the_entries_that_the_intact_one_lacks()
    {
        _cluster.CutOff = _second;
        Assert.True(_cluster.Create("late").IsOk);
        _cluster.Kill(_third);
        Damage(_leader);
        _cluster.Start(_leader, _cluster.Kill(_leader));

        _cluster.CutOff = 0;

        Assert.True(Raft(_leader).LacksRows);
        Assert.NotNull(_cluster.Find("late"));
        _cluster.StartEmpty(_third);
        ShouldHeal("old", "late");
    }

    [Fact]
    public void Rows_whose_directory_is_unreadable_are_set_aside_for_the_snapshot()
    {
        var (rows, replica) = (_cluster.Running[_second].Disk.Rows, Raft(_second).Self);
        rows.Unreadable.Add(replica);

        _cluster[_second].LoseRows(VNode);

        _cluster.RunUntil(() => rows.ListSetAside().Count > 0);
        ShouldHeal("old");
        Assert.Equal(replica, Raft(_second).Self);
        Assert.Empty(rows.ListSetAside());
    }

    [Fact]
    public void A_replica_that_lacks_rows_counts_for_a_commit_but_not_as_a_copy()
    {
        _cluster.Running[_second].Disk.Rows.IsFull = true;
        _cluster[_second].LoseRows(VNode);
        _cluster.Run(500);

        Assert.Equal([VNode], _cluster.Health().UnderReplicated);
        Assert.StartsWith($"These replicas are damaged: vnode 0 on n{_second}.", DamageIn(_cluster));
        Assert.Equal((false, true), (_cluster.MayStop(_third), _cluster.MayStop(_second)));
        _cluster.Kill(_third);
        Assert.True(_cluster.Create("new").IsOk);
        Assert.True(Raft(_second).LacksRows);
    }

    [Fact]
    public void The_entries_of_a_replica_that_cannot_be_repaired_leave_room_in_its_log()
    {
        var rows = _cluster.Running[_second].Disk.Rows;
        rows.IsFull = true;
        _cluster[_second].LoseRows(VNode);

        for (var job = 0; job < 40; job++)
        {
            CreateLarge(_cluster, $"more{job}");
            _cluster.Run(200);
        }

        Assert.False(_cluster[_second].Core.Engine.Log.IsAtReserve);
        rows.IsFull = false;
        ShouldHeal("more39");
    }

    [Fact]
    public void Without_any_intact_rows_the_vnode_says_so_and_a_recovery_keeps_its_files()
    {
        Array.ForEach([1, 2, 3], node => _cluster[node].LoseRows(VNode));
        _cluster.RunUntil(() => _cluster.LeadersOf(VNode).Any(node => Raft(node).IsBeyondRepair));

        _cluster[_cluster.LeadersOf(VNode).Single()].Call(0, VNode, _cluster.Request(JobRequestKind.Cancel, "old"));
        _cluster.Step();

        Assert.Equal(ErrorCode.VNodeDamaged, _cluster.Answers[0].Code);
        Assert.Equal(HealthStatus.Red, _cluster.Health().Status);
        Assert.False(Assert.Single(_cluster.Recover().Restarts).HasSurvivor);
        _cluster.RunUntil(() => _cluster.IsComplete);
        _cluster.Run(3_000);
        Assert.All(_cluster.Running.Values, static node => Assert.Equal(
            2, node.Disk.Rows.List().Count(static rows => rows.Group == VNode) + node.Disk.Rows.ListSetAside().Count));
    }

    [Fact]
    public void The_health_names_a_damaged_vnode_that_has_a_single_copy()
    {
        var cluster = new LoopCluster(nodeCount: 1);

        cluster[1].LoseRows(VNode);

        Assert.Equal(HealthStatus.Red, cluster.Health().Status);
        Assert.StartsWith("These replicas are damaged: vnode 0 on n1.", DamageIn(cluster));
    }

    /// <summary>No log reaches back to the job "old".</summary>
    private static LoopCluster AnOldCluster()
    {
        var cluster = new LoopCluster(log: ShortLog);
        var index = cluster.Create("old").Version.Index;
        for (var job = 0; cluster.Running.Values.Any(node => BaseOf(node) < index); job++)
        {
            CreateLarge(cluster, $"large{job}");
            cluster.Run(400);
        }

        cluster.Run(3_000);
        Assert.All(cluster.Running.Values, node => Assert.Equal(FeatureLevel.Newest, node.Loop.Core.Engine.Level));
        return cluster;

        static LogIndex BaseOf(LoopProcess node) => node.Loop.Core.Engine.Find(VNode)!.Log.SnapshotIndex;
    }

    private static void CreateLarge(LoopCluster cluster, string id)
    {
        var content = new JobContent { Route = NodeWorld.Mail, Meta = new byte[60_000] };
        var create = cluster.Request(JobRequestKind.Create, id) with { DelayMs = 3_600_000, Content = content };
        Assert.Equal(ErrorCode.None, cluster.Call(VNode, create).Code);
    }

    private static string DamageIn(LoopCluster cluster) =>
        cluster.Health().Problems.Single(static problem => problem.Code == "replicas_damaged").Message;

    private RaftCore Raft(int node, GroupId? group = null) => _cluster[node].Core.Engine.Find(group ?? VNode)!;

    private void Damage(int node) => _cluster.Running[node].Disk.Rows.Damaged.Add(Raft(node).Self);

    private void ShouldHeal(params string[] ids)
    {
        var nodes = _cluster.Running.Values;
        _cluster.RunUntil(() => _cluster.IsComplete
            && nodes.All(static node => node.Loop.DamagedCount + node.Disk.Rows.Damaged.Count == 0));
        Assert.All(ids, id => Assert.NotNull(_cluster.Find(id)));
        Assert.True(_cluster.Create("afterwards").IsOk);
        _cluster.Run(1_000);
        Assert.Single(nodes.DistinctBy(static node => node.Loop.Core.Find(VNode)!.Machine.ContentHash));
        Assert.Equal(HealthStatus.Green, _cluster.Health().Status);
    }
}
