using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>Rows that go bad on the disk of a node that runs: nothing wrong is served, and the peers make them anew.
/// </summary>
public sealed class DamagedDiskTests : IDisposable
{
    private const int Jobs = 40;
    private static readonly GroupId Group = GroupId.Of(new VNodeId(0));
    private readonly MachineCluster _cluster = new();
    private readonly List<CommandNumber> _versions = [];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damaged_rows_in_a_cluster_are_never_served_and_the_replica_gets_new_ones(bool isLeader)
    {
        StartAndFill();
        _cluster.Start(2);
        _cluster.Start(3);
        _cluster.Grow(2);
        _cluster.Grow(3);
        var nodes = Enumerable.Range(1, 3).ToList();
        nodes.ForEach(AwaitCheckpoint);
        _cluster.RunUntil(() => _cluster.LeaderOf(Group) is not null);
        var leader = _cluster.LeaderOf(Group)!;
        var harmed = nodes.Last(node => node != leader.Core.Self.Value);
        var lost = _cluster[harmed].Core.Engine.Find(Group)!.Self;

        RowDamage.FlipEveryPage(_cluster, harmed, Group);
        if (isLeader)
        {
            leader.Core.Engine.TransferLeadership(Group, lost, leader.Loop.Now);
        }

        for (var job = 0; job < Jobs; job++)
        {
            ShouldBeServed(job);
        }

        // The replica can apply the cancels only with new rows.
        _cluster.RunUntil(() => _cluster[harmed].Loop.DamagedCount == 0
            && !_cluster[harmed].Core.Engine.Find(Group)!.LacksRows
            && _cluster[harmed].Core.Find(Group)!.Machine is JobStateMachine { LiveCount: Jobs / 2 });
        _cluster.ShouldAgree();
        var machine = (JobStateMachine)_cluster[harmed].Core.Find(Group)!.Machine;
        Assert.Equal(machine.ContentHash, machine.RecomputeContentHash());
        Assert.Equal(lost, _cluster[harmed].Core.Find(Group)!.Id);
        Assert.Empty(_cluster[harmed].Loop.Stopped);
        _cluster.RunUntil(() => StoresOf(harmed).Length == 1);
    }

    [Theory]
    [InlineData("*.z", false)]
    [InlineData("current", true)]
    public void A_replica_whose_store_does_not_open_gets_new_rows_under_its_id(string files, bool areLost)
    {
        _cluster.Log = _cluster.Log with { RetainBytes = 1, RetainMs = 1 };
        StartAndFill();
        AwaitCheckpoint(1);
        RecycleFirstSegment();
        _cluster.Start(2);
        _cluster.Start(3);
        _cluster.Grow(2);
        _cluster.Grow(3);
        var replica = _cluster[2].Core.Find(Group)!.Id;
        _cluster.Stop(2);
        _cluster.Stop(3);
        foreach (var path in Directory.GetFiles(StoresOf(2).Single(), files, SearchOption.AllDirectories))
        {
            File.WriteAllBytes(path, [.. Enumerable.Repeat((byte)0x5A, 5_000)]);
            if (areLost)
            {
                File.Delete(path);
            }
        }

        _cluster.Start(2);
        _cluster.Stop(2);

        Assert.True(_cluster.Start(2).Core.Engine.Find(Group)!.LacksRows);
        Assert.Equal(areLost, StoresOf(2).Any(IsSetAside));
        Assert.Equal(ErrorCode.None, _cluster.Create(0, "new", delayMs: 3_600_000).Code);
        _cluster.RunUntil(() => _cluster[2].Loop.DamagedCount == 0
            && _cluster[2].Core.Find(Group)!.Point.Index == _cluster[1].Core.Find(Group)!.Point.Index);
        _cluster.RunUntil(() => StoresOf(2).Length == 1);
        var machine = (JobStateMachine)_cluster[2].Core.Find(Group)!.Machine;
        Assert.Equal(replica, _cluster[2].Core.Find(Group)!.Id);
        Assert.Equal(machine.RecomputeContentHash(), machine.ContentHash);
        Assert.Equal(_cluster[1].Core.Find(Group)!.Machine.ContentHash, machine.ContentHash);
    }

    [Fact]
    public void Damaged_rows_that_nobody_else_has_stop_their_vnode_and_are_left_as_they_are()
    {
        StartAndFill();
        AwaitCheckpoint(1);
        Assert.Equal(ErrorCode.None, _cluster.Get(0, "1").Code);
        RowDamage.FlipEveryPage(_cluster, node: 1, Group);
        var files = FilesOf(1);

        var answer = _cluster.Get(0, "1");

        Assert.Equal(ErrorCode.VNodeDamaged, answer.Code);
        Assert.Equal(Group, Assert.Single(_cluster[1].Loop.Stopped.Keys));
        Assert.Equal(ErrorCode.None, _cluster.Create(1, "other", delayMs: 3_600_000).Code);
        Assert.Equal(ErrorCode.VNodeDamaged, _cluster.Get(0, "2").Code);
        Assert.Equal(files, FilesOf(1));
    }

    [Fact]
    public void Rows_of_a_newer_format_are_no_damage()
    {
        StartAndFill();
        AwaitCheckpoint(1);
        _cluster.Stop(1);
        using (var store = ReplicaStore.Open(RealFileSystem.EndingTheProcess(), StoresOf(1)[0], new JobStoreOptions()))
        {
            store.Rows.Put("\0@"u8, [byte.MaxValue]);
            store.Rows.Freeze();
            store.Rows.Merge();
        }

        var files = FilesOf(1);

        Assert.Throws<InvalidDataException>(() => _cluster.Start(1));
        Assert.Equal(files, FilesOf(1));
    }

    public void Dispose() => _cluster.Dispose();

    private void StartAndFill()
    {
        _cluster.Start(1, forms: true);
        _cluster.PutRoute();
        for (var job = 0; job < Jobs; job++)
        {
            _versions.Add(_cluster.Create(0, $"{job}", delayMs: 3_600_000, metaBytes: 400).Version);
        }
    }

    /// <summary>The jobs are cancelled, which keeps the snapshots small.</summary>
    private void RecycleFirstSegment()
    {
        var engine = _cluster[1].Core.Engine;
        for (var job = 0; engine.Log.FirstKept(Group).Value <= 1; job++)
        {
            _cluster.Create(0, $"large{job}", delayMs: 3_600_000, metaBytes: 20_000);
            var key = JobKey.Of("shop", "orders", $"large{job}");
            var id = _cluster.NextRequestId();
            _cluster.Call(0, new JobRequest { Kind = JobRequestKind.Cancel, Key = key, RequestId = id });
        }

        _cluster.RunUntil(() => engine.Find(Group)!.Log.SnapshotIndex != default);
    }

    private void AwaitCheckpoint(int node) => _cluster.RunUntil(() =>
        _cluster[node].Core.Find(Group) is { } replica
        && replica.Point.Index > default(LogIndex)
        && _cluster[node].Loop.CheckpointOf(Group) == replica.Point.Index);

    /// <summary>Every other job is cancelled, which makes every replica read it; the rest is read from the leader.
    /// </summary>
    private void ShouldBeServed(int job)
    {
        var key = JobKey.Of("shop", "orders", $"{job}");
        if (job % 2 == 0)
        {
            var id = new RequestId(90_000 + (ulong)job);
            var cancel = new JobRequest { Kind = JobRequestKind.Cancel, Key = key, RequestId = id };
            Assert.Equal(ErrorCode.None, _cluster.Call(0, cancel).Code);
            return;
        }

        var found = _cluster.Get(0, $"{job}");
        Assert.Equal(ErrorCode.None, found.Code);
        Assert.Equal(_versions[job], found.Version);
        Assert.Equal(JobState.Scheduled, found.State);
    }

    private static bool IsSetAside(string store) => Path.GetExtension(store) == ".damaged";

    private string[] StoresOf(int node) =>
        Directory.GetDirectories(Path.Combine(_cluster.DataOf(node), "store"), $"{Group.Value}-*");

    private List<string> FilesOf(int node) =>
        [.. StoresOf(node).SelectMany(store => Directory.GetFiles(store, "*.z", SearchOption.AllDirectories)).Order()];
}
