using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Tests.Node;
using TimeMachine.Core.Tests.Recovery;
using static TimeMachine.Core.Tests.Recovery.LoopCluster;

namespace TimeMachine.Core.Tests.Loop;

public sealed class IncomingSnapshotTests
{
    private readonly LoopCluster _cluster = new();
    private readonly int _follower;

    public IncomingSnapshotTests()
    {
        _cluster.IsKeeperStopped = true;
        _follower = (Leader % 3) + 1;
    }

    private int Leader => Assert.Single(_cluster.LeadersOf(VNode));

    private LoopProcess Follower => _cluster.Running[_follower];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Other_threads_read_the_state_and_the_claimed_jobs_of_a_snapshot(bool areEvicted)
    {
        _cluster.IsRecipientSilent = true;
        Assert.All(["a", "b", "c"], id => Assert.True(_cluster.Create(id, delayMs: 0).IsOk));
        _cluster.RunUntil(() => _cluster.Sent.Count == 3);
        Follower.Disk.Rows.Wrap = rows => new UncachedRows(rows) { EvictsOnce = areEvicted };

        Follower.Loop.LoseRows(VNode);
        _cluster.RunUntil(() => Follower.Loop.Core.Find(VNode) is not null);

        // The node's thread reads the row with the applied index itself.
        var installed = Assert.IsType<UncachedRows>(Follower.Loop.Core.Find(VNode)!.Store);
        Assert.InRange(installed.BlockingReads.Count, 0, 1);
    }

    [Fact]
    public void Changes_of_leader_do_not_pile_up_snapshots_behind_a_slow_disk()
    {
        // The snapshot has several parts.
        CreateLargeJobs(count: 10);
        Follower.HeldKind = BackgroundKind.Snapshots;
        Follower.Loop.LoseRows(VNode);

        // The note of the damage waits first, and then one part of the snapshot.
        _cluster.RunUntil(() => Follower.HeldCount > 1);

        for (var change = 0; change < 4; change++)
        {
            ChangeLeader();
            _cluster.Run(2_000);
        }

        Assert.Equal(2, Follower.HeldCount);
        Follower.ReleaseHeld();
        _cluster.RunUntil(() => Follower.Loop.DamagedCount == 0);
    }

    [Fact]
    public void A_node_starts_with_a_snapshot_that_its_full_log_has_not_recorded()
    {
        FillLogOfFollower();
        var disk = _cluster.Kill(_follower);
        var index = _cluster.Create("last").Version.Index;
        _cluster.RunUntil(() => _cluster[Leader].CheckpointOf(VNode) >= index);
        disk.Rows.InstallFrom(_cluster.Running[Leader].Disk.Rows, VNode);

        _cluster.Start(_follower, disk, slotsMax: 4);

        Assert.True(Follower.Loop.Core.Engine.Find(VNode)!.Log.SnapshotIndex >= index);
    }

    private void CreateLargeJobs(int count)
    {
        var content = new JobContent { Route = NodeWorld.Mail, Meta = new byte[60_000] };
        for (var job = 0; job < count; job++)
        {
            var create = _cluster.Request(JobRequestKind.Create, $"{job}");
            Assert.True(_cluster.Call(VNode, create with { DelayMs = 3_600_000, Content = content }).IsOk);
        }
    }

    private void FillLogOfFollower()
    {
        Follower.HeldKind = BackgroundKind.Checkpoints;
        Follower.Disk.IsPrepareHanging = true;
        CreateLargeJobs(count: 30);
        var stored = Follower.Loop.Core.Engine.Find(VNode)!.PersistedIndex;
        Assert.True(stored + 5 < _cluster[Leader].Core.Engine.Find(VNode)!.CommitIndex, "the log still has room");
    }

    private void ChangeLeader()
    {
        var next = _cluster.Running.Keys.Single(node => node != Leader && node != _follower);
        _cluster[Leader].Core.Engine.TransferLeadership(VNode, _cluster[next].Core.Find(VNode)!.Id, _cluster.Now);
        _cluster.RunUntil(() => _cluster.LeadersOf(VNode).Contains(next));
    }
}
