using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

/// <summary>A node that was away needs snapshots of its groups, because the log has moved on.</summary>
public sealed class SnapshotTransferTests
{
    private const int GroupCount = 5;
    private const int SnapshotsMax = 2;
    private static readonly GroupId Busy = new(GroupCount + 1);
    private readonly EngineNode[] _nodes;
    private readonly Dictionary<ulong, LogIndex> _points = [];
    private bool _isCut;
    private long _nowMs = 1;

    public SnapshotTransferTests()
    {
        var options = new EngineOptions { CacheEntries = 2, SnapshotsMax = SnapshotsMax };
        _nodes = [new EngineNode(1, options), new EngineNode(2, options)];
        foreach (var group in Groups)
        {
            var lead = new Member(new ReplicaId((ulong)group.Value + 10), new NodeId(1), MemberKind.Voter);
            var learner = new Member(new ReplicaId((ulong)group.Value + 20), new NodeId(2), MemberKind.Learner);
            var configuration = new Configuration([lead, learner]);
            Assert.True(Leader.Create(group, lead.Replica, configuration, new MonoMs(_nowMs)));
            Assert.True(Follower.Create(group, learner.Replica, configuration, new MonoMs(_nowMs)));
            Leader.Campaign(group, new MonoMs(_nowMs));
        }

        Run(milliseconds: 200);
        MoveOnWithoutTheFollower();
    }

    private static IEnumerable<GroupId> Groups => Enumerable.Range(1, GroupCount).Select(group => new GroupId(group));

    private MultiRaft Leader => _nodes[0].Engine;

    private MultiRaft Follower => _nodes[1].Engine;

    [Fact]
    public void A_transfer_waits_for_a_disk_that_takes_a_minute_for_a_part()
    {
        Run(milliseconds: 1_000);
        var read = _nodes[0].ChunkReads[0];
        Give(read);
        Run(milliseconds: 60_000);
        var askedBefore = _nodes[0].ChunkReads.Count(other => other.Group == read.Group);

        Follower.OnChunkStaged(_nodes[1].Arrivals.Single(arrival => arrival.SnapshotId == read.SnapshotId));
        Run(milliseconds: 2_000);

        Assert.Equal(1, askedBefore);
        var next = _nodes[0].ChunkReads.Last(other => other.Group == read.Group);
        Assert.Equal((read.SnapshotId, 100), (next.SnapshotId, next.Offset));
    }

    [Fact]
    public void Parts_follow_each_other_without_waiting_for_a_heartbeat()
    {
        Run(milliseconds: 1_000);
        var id = _nodes[0].ChunkReads[0].SnapshotId;

        for (var part = 0; part < 20; part++)
        {
            Give(_nodes[0].ChunkReads.Last(read => read.SnapshotId == id));
            Run(milliseconds: 2);
            Follower.OnChunkStaged(_nodes[1].Arrivals.Last(arrival => arrival.SnapshotId == id));
            Run(milliseconds: 2);
        }

        Assert.Equal(20 * 100, _nodes[0].ChunkReads.Last(read => read.SnapshotId == id).Offset);
    }

    [Fact]
    public void What_came_during_a_long_transfer_is_still_in_the_log_afterwards()
    {
        Run(milliseconds: 1_000);
        var read = _nodes[0].ChunkReads[0];
        Give(read);
        Run(milliseconds: 10);
        MoveOn();
        var arrival = _nodes[1].Arrivals.Single(part => part.SnapshotId == read.SnapshotId);

        Follower.OnChunkStaged(arrival);
        Run(milliseconds: 10);
        Give(_nodes[0].ChunkReads.Last(other => other.SnapshotId == read.SnapshotId), isLast: true);
        Run(milliseconds: 10);
        Assert.True(Follower.OnSnapshotInstalled(_nodes[1].Arrivals.Last(part => part.SnapshotId == read.SnapshotId)));
        Run(milliseconds: 5_000);

        Assert.Equal(Leader.Find(read.Group)!.AppliedIndex, Follower.Find(read.Group)!.AppliedIndex);
        Assert.All(
            _nodes[0].ChunkReads.Where(other => other.Group == read.Group),
            other => Assert.Equal(read.SnapshotId, other.SnapshotId));
    }

    [Fact]
    public void A_node_sends_a_few_snapshots_at_once_and_the_others_afterwards()
    {
        Run(milliseconds: 5_000);
        Assert.Equal(SnapshotsMax, _nodes[0].ChunkReads.Count);

        for (var given = 0; given < GroupCount; given++)
        {
            // A part that cannot be read ends its transfer.
            var read = _nodes[0].ChunkReads[given];
            Leader.OnChunkRead(read, default, default, null, default);
            Leader.Remove(read.Group);
            Run(milliseconds: 2_000);
        }

        Assert.Equal(Groups, _nodes[0].ChunkReads.Select(read => read.Group).Distinct().Order());
    }

    private void Give(in ChunkRead read, bool isLast = false)
    {
        var raft = Leader.Find(read.Group)!;
        var point = _points.TryGetValue(read.SnapshotId, out var known) ? known : raft.AppliedIndex;
        _points[read.SnapshotId] = point;
        Leader.OnChunkRead(read, point, raft.Term, raft.Configuration, (new byte[100], isLast));
    }

    /// <summary>Another group fills the log until the entries that the follower lacks are gone.</summary>
    private void MoveOnWithoutTheFollower()
    {
        var busy = new Member(new ReplicaId(99), new NodeId(1), MemberKind.Voter);
        Assert.True(Leader.Create(Busy, busy.Replica, new Configuration([busy]), new MonoMs(_nowMs)));
        Leader.Campaign(Busy, new MonoMs(_nowMs));
        _isCut = true;
        Run(milliseconds: 1_000);
        MoveOn();
        _isCut = false;
    }

    private void MoveOn()
    {
        foreach (var group in Groups.Concat(Groups).Concat(Groups))
        {
            Assert.Equal(ProposeStatus.Accepted, Leader.Propose(group, new byte[1_000], out _));
        }

        for (var i = 0; i < 3_000; i++)
        {
            Leader.Propose(Busy, new byte[1_000], out _);
            Run(milliseconds: 1);
            foreach (var group in Groups.Append(Busy))
            {
                Leader.OnCheckpoint(group, Leader.Find(group)!.AppliedIndex);
            }
        }
    }

    private void Run(int milliseconds)
    {
        for (var end = _nowMs + milliseconds; _nowMs < end; _nowMs++)
        {
            EngineNode.TurnAll(_nodes, new MonoMs(_nowMs), _isCut);
        }
    }
}
