using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>
/// Starts without the log that belongs to the node. Its replicas may have voted and acknowledged entries that it does
/// not have any more: they never vote again, and the disk keeps everything until the other nodes have replaced it.
/// </summary>
public sealed class LostLogTests : IDisposable
{
    private const int Jobs = 60;
    private static readonly GroupId Group = GroupId.Of(new VNodeId(0));
    private readonly MachineCluster _cluster = new();

    [Fact]
    public void A_lone_node_without_its_log_does_not_start_and_keeps_everything()
    {
        StartAndFill(nodes: 1);
        _cluster.Stop(1);
        TakeLogAway(1);

        var refused = Assert.Throws<InvalidDataException>(() => _cluster.Start(1, forms: true));

        Assert.Contains("Restore the log directory", refused.Message, StringComparison.Ordinal);
        PutLogBack(1);
        _cluster.Start(1, forms: true);
        ShouldHaveAllJobs();
    }

    [Fact]
    public void A_replica_without_its_log_never_votes_again_under_its_id()
    {
        StartAndFill(nodes: 3);
        var (lost, before) = (FollowerOf(Group), ReplicaOf(FollowerOf(Group)));
        _cluster.Stop(lost);
        TakeLogAway(lost);

        _cluster.Start(lost);
        _cluster.Create(0, "new", delayMs: 3_600_000);

        Assert.True(_cluster[lost].Loop.IsLogLost);
        Assert.Empty(_cluster[lost].Core.Replicas);
        Assert.False(_cluster[lost].Loop.Identity.Owns(before));
    }

    [Fact]
    public void A_node_without_its_log_is_filled_again_by_the_others()
    {
        StartAndFill(nodes: 3);
        var lost = FollowerOf(Group);
        var before = MachineCluster.Groups.ToDictionary(
            group => group, group => _cluster[lost].Core.Engine.Find(group)!.Self);
        _cluster.Stop(lost);
        TakeLogAway(lost);
        _cluster.Start(lost);
        var tag = _cluster[lost].Loop.Identity.Tag;

        foreach (var (group, replica) in before)
        {
            _cluster.Remove(lost, group, replica);
            _cluster.Grow(lost, group);
        }

        _cluster.ShouldAgree();
        Assert.False(_cluster[lost].Loop.IsLogLost);
        _cluster.Stop(lost);
        _cluster.Start(lost);
        Assert.Equal(tag, _cluster[lost].Loop.Identity.Tag);
        _cluster.ShouldAgree();
        ShouldHaveAllJobs();
    }

    [Fact]
    public void An_older_copy_of_both_directories_is_a_lost_log_if_the_cluster_knows_a_later_batch()
    {
        StartAndFill(nodes: 3);
        var (lost, before) = (FollowerOf(Group), ReplicaOf(FollowerOf(Group)));
        _cluster.Stop(lost);
        var copy = CopyOf(lost);
        _cluster.Start(lost);
        _cluster.Create(0, "later", delayMs: 3_600_000);
        _cluster.ShouldAgree();
        _cluster.Known[lost] = _cluster[lost].Loop.Mark;
        _cluster.Stop(lost);
        _cluster.Start(lost);
        Assert.False(_cluster[lost].Loop.IsLogLost);
        _cluster.Stop(lost);

        Restore(copy, lost);
        _cluster.Start(lost);

        Assert.True(_cluster[lost].Loop.IsLogLost);
        Assert.False(_cluster[lost].Loop.Identity.Owns(before));
    }

    [Fact]
    public void The_first_node_of_a_cluster_may_lose_its_log_as_soon_as_others_have_its_groups()
    {
        using var cluster = new MachineCluster
        {
            Checkpoints = new CheckpointOptions { EntriesMax = 1_000_000, AgeMsMax = 3_600_000 },
        };
        cluster.Start(1, forms: true);
        cluster.Start(2);
        cluster.Start(3);
        cluster.Grow(2);
        cluster.Grow(3);
        cluster.RunUntil(() => MachineCluster.Groups.All(group => cluster[1].Loop.CheckpointOf(group).Value > 0));
        cluster.Stop(1);
        Directory.Delete(cluster.LogOf(1), recursive: true);

        cluster.Start(1);

        Assert.True(cluster[1].Loop.IsLogLost);
    }

    [Fact]
    public void A_disk_whose_identity_is_restored_from_a_copy_never_reuses_the_ids_of_replicas()
    {
        StartAndFill(nodes: 3);
        var (lost, before) = (FollowerOf(Group), ReplicaOf(FollowerOf(Group)));
        _cluster.Stop(lost);
        var identity = Path.Combine(_cluster.DataOf(lost), "identity");
        var copy = File.ReadAllBytes(identity);
        TakeLogAway(lost);
        _cluster.Start(lost);
        _cluster.Remove(lost, Group, before);
        _cluster.Grow(lost, Group);
        var second = ReplicaOf(lost);
        _cluster.Stop(lost);

        File.WriteAllBytes(identity, copy);
        _cluster.Start(lost);

        Assert.True(_cluster[lost].Loop.IsLogLost);
        Assert.False(_cluster[lost].Loop.Identity.Owns(before));
        Assert.False(_cluster[lost].Loop.Identity.Owns(second));
    }

    [Fact]
    public void Nodes_that_all_lost_their_logs_keep_everything_until_the_logs_are_back()
    {
        StartAndFill(nodes: 3);
        for (var node = 1; node <= 3; node++)
        {
            _cluster.Stop(node);
            TakeLogAway(node);
        }

        for (var node = 1; node <= 3; node++)
        {
            _cluster.Start(node);
        }

        RunFor(turns: 500);
        Assert.All(MachineCluster.Groups, group => Assert.Null(_cluster.LeaderOf(group)));
        for (var node = 1; node <= 3; node++)
        {
            _cluster.Stop(node);
            PutLogBack(node);
            _cluster.Start(node);
        }

        ShouldHaveAllJobs();
    }

    [Fact]
    public void Nodes_whose_logs_were_swapped_keep_everything_until_they_are_swapped_back()
    {
        StartAndFill(nodes: 2);
        Swap();
        _cluster.Start(1);
        _cluster.Start(2);
        RunFor(turns: 500);
        Assert.True(_cluster[1].Loop.IsLogLost && _cluster[2].Loop.IsLogLost);

        Swap();
        _cluster.Start(1);
        _cluster.Start(2);

        ShouldHaveAllJobs();
    }

    [Fact]
    public void A_log_without_its_last_segment_is_a_lost_log()
    {
        StartAndFill(nodes: 3);
        var lost = FollowerOf(Group);

        // Each start begins a segment.
        _cluster.Stop(lost);
        _cluster.Start(lost);
        _cluster.Create(0, "new", delayMs: 3_600_000);
        _cluster.RunUntil(() => _cluster.HasCaughtUp(lost, Group));
        var (loop, log) = (_cluster[lost].Loop, _cluster[lost].Core.Engine.Log);
        _cluster.RunUntil(() => loop.Identity.LogEpoch == log.SyncedEpoch);
        Assert.True(log.TryLocate(Group, _cluster[lost].Core.Engine.Find(Group)!.Log.LastIndex, out var last));
        _cluster.Stop(lost);
        File.Delete(Path.Combine(_cluster.LogOf(lost), $"{last.Slot:D5}.log"));

        _cluster.Start(lost);

        Assert.True(_cluster[lost].Loop.IsLogLost);
    }

    public void Dispose() => _cluster.Dispose();

    private void StartAndFill(int nodes)
    {
        _cluster.Start(1, forms: true);
        _cluster.PutRoute();
        for (var job = 0; job < Jobs; job++)
        {
            _cluster.Create(job % MachineCluster.VNodeCount, $"{job}", delayMs: 3_600_000, metaBytes: 400);
        }

        for (var node = 2; node <= nodes; node++)
        {
            _cluster.Start(node);
            _cluster.Grow(node);
        }

        _cluster.RunUntil(() => Enumerable.Range(1, nodes).All(node =>
            _cluster[node].Loop.Identity.LogEpoch > 0
            && MachineCluster.Groups.All(group => IsCheckpointed(_cluster[node], group))));
    }

    /// <summary>Whether the rows on disk know the newest configuration.</summary>
    private static bool IsCheckpointed(MachineNode node, GroupId group) =>
        node.Core.Find(group) is { } replica && node.Loop.CheckpointOf(group) == replica.Point.Index;

    private void ShouldHaveAllJobs()
    {
        for (var job = 0; job < Jobs; job++)
        {
            Assert.Equal(JobState.Scheduled, _cluster.Get(job % MachineCluster.VNodeCount, $"{job}").State);
        }
    }

    private int FollowerOf(GroupId group)
    {
        _cluster.RunUntil(() => _cluster.LeaderOf(group) is not null);
        return _cluster.LeaderOf(group)!.Core.Self.Value == 2 ? 3 : 2;
    }

    private ReplicaId ReplicaOf(int node) => _cluster[node].Core.Engine.Find(Group)!.Self;

    private void RunFor(int turns) => _cluster.RunUntil(() => --turns < 0);

    private void TakeLogAway(int node) => Directory.Move(_cluster.LogOf(node), _cluster.LogOf(node) + "-away");

    private void PutLogBack(int node) => Directory.Move(_cluster.LogOf(node) + "-away", _cluster.LogOf(node));

    private Dictionary<string, byte[]> CopyOf(int node) =>
        new[] { _cluster.DataOf(node), _cluster.LogOf(node) }
            .SelectMany(path => Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories))
            .ToDictionary(file => file, File.ReadAllBytes);

    private void Restore(Dictionary<string, byte[]> copy, int node)
    {
        Directory.Delete(_cluster.DataOf(node), recursive: true);
        Directory.Delete(_cluster.LogOf(node), recursive: true);
        foreach (var (file, bytes) in copy)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllBytes(file, bytes);
        }
    }

    private void Swap()
    {
        _cluster.Stop(1);
        _cluster.Stop(2);
        TakeLogAway(1);
        Directory.Move(_cluster.LogOf(2), _cluster.LogOf(1));
        Directory.Move(_cluster.LogOf(1) + "-away", _cluster.LogOf(2));
    }
}
