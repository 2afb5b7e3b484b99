using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

/// <summary>Each node leads one group, and fills its log with uncommitted entries while the network is cut.</summary>
public sealed class RoomDeadlockTests
{
    private const int TurnMs = 10;
    private const int ShortCutMs = 100;
    private const int LongCutMs = 2_000;
    private readonly List<EngineNode> _nodes = [];
    private MonoMs _now = new(1);

    [Theory]
    [InlineData(3, 100, LongCutMs)]
    [InlineData(3, 4_000, LongCutMs)]
    [InlineData(3, 34_000, LongCutMs)]
    [InlineData(3, 55_000, ShortCutMs)]
    [InlineData(5, 4_000, LongCutMs)]
    public void Leaders_with_full_logs_commit_all_their_entries_after_a_cut(int nodeCount, int entryBytes, int cutMs)
    {
        Start([.. Enumerable.Repeat(EngineNode.SmallLog.SlotsMax, nodeCount)]);
        var lastIndexes = Enumerable.Range(0, nodeCount).Select(leader => Fill(leader, entryBytes)).ToList();
        Run(cutMs, isCut: true);

        Run(20_000, isCut: false);

        for (var leader = 0; leader < nodeCount; leader++)
        {
            ShouldHaveApplied(leader, lastIndexes[leader]);
        }

        var slotsMax = nodeCount * EngineNode.SmallLog.SlotsMax;
        Assert.All(_nodes, node => Assert.InRange(node.SlotCount, 1, slotsMax + 4));
        Assert.All(_nodes, node => Assert.False(node.Engine.Log.IsAtReserve));
    }

    [Fact]
    public void A_new_leader_commits_more_entries_than_fit_into_the_smaller_logs_of_its_followers()
    {
        Start([32, 8, 8]);
        var last = Fill(0, 4_000);
        Run(LongCutMs, isCut: true);

        Run(20_000, isCut: false);

        ShouldHaveApplied(0, last);
    }

    [Fact]
    public void Followers_on_full_disks_stop_before_their_logs_are_full_and_continue_when_there_is_room()
    {
        Start([32, 8, 8]);
        var last = Fill(0, 4_000);
        Run(LongCutMs, isCut: true);
        _nodes.Skip(1).ToList().ForEach(node => node.SlotsOfDisk = 8);

        Run(5_000, isCut: false);

        Assert.True(_nodes[1].Engine.Find(GroupOf(0))!.AppliedIndex < last);
        Assert.False(_nodes[1].Engine.Log.IsFull);
        _nodes.ForEach(node => node.SlotsOfDisk = int.MaxValue);
        Run(20_000, isCut: false);
        ShouldHaveApplied(0, last);
    }

    [Fact]
    public void Followers_refuse_entries_that_their_missing_checkpoints_would_make_room_for()
    {
        Start([32, 8, 8]);

        for (var round = 0; round < 100; round++)
        {
            _nodes[0].Engine.Propose(GroupOf(0), new byte[8_000], out _);
            Run(100, isCut: false, hasCheckpoints: false);
        }

        var follower = _nodes[1];
        Assert.InRange(follower.Engine.Log.EntryRoomBytes, 0, follower.Engine.Log.EntryRoomKeptBytes);
    }

    private static GroupId GroupOf(int leader) => new(leader + 1);

    private static ReplicaId ReplicaOf(int leader, int node) => new((ulong)((100 * (leader + 1)) + node));

    private void Start(int[] slotsMax)
    {
        var numbers = Enumerable.Range(0, slotsMax.Length).ToList();
        foreach (var node in numbers)
        {
            _nodes.Add(new EngineNode(
                node + 1, new EngineOptions(), EngineNode.SmallLog with { SlotsMax = slotsMax[node] }));
            foreach (var leader in numbers)
            {
                var members = new Configuration(
                    [.. numbers.Select(at => new Member(ReplicaOf(leader, at), new NodeId(at + 1), MemberKind.Voter))]);
                Assert.True(_nodes[node].Engine.Create(GroupOf(leader), ReplicaOf(leader, node), members, _now));
                _nodes[node].Engine.SetCampaignAllowed(GroupOf(leader), node == leader);
            }
        }

        Run(2_000, isCut: false);
    }

    /// <summary>Appends as many entries as a leader's log has room for. Returns the index of the last.</summary>
    /// <remarks>It bypasses <see cref="GroupShares"/>, so that one group stands for the many groups of a node.
    /// </remarks>
    private LogIndex Fill(int leader, int entryBytes)
    {
        var (engine, last) = (_nodes[leader].Engine, default(LogIndex));
        var core = engine.Find(GroupOf(leader))!;
        var roomBytes = engine.Log.EntryRoomBytes - engine.Log.EntryRoomKeptBytes;
        for (var left = roomBytes / (entryBytes + LogFormat.RecordHeaderBytes); left > 0; left--)
        {
            Assert.Equal(ProposeStatus.Accepted, core.Propose(EntryKind.Commands, new byte[entryBytes], out last));
        }

        engine.Beat(core.Group);
        Assert.True(last > core.CommitIndex);
        return last;
    }

    private void Run(int durationMs, bool isCut, bool hasCheckpoints = true)
    {
        for (var end = _now + durationMs; _now < end; _now += TurnMs)
        {
            EngineNode.TurnAll(_nodes, _now, isCut);
            foreach (var engine in _nodes.Select(node => node.Engine).Where(_ => hasCheckpoints))
            {
                engine.Groups.ToList().ForEach(core => engine.OnCheckpoint(core.Group, core.AppliedIndex));
            }
        }
    }

    /// <summary>A follower that fell behind a checkpoint waits for a snapshot, which these tests do not send.</summary>
    private void ShouldHaveApplied(int leader, LogIndex last)
    {
        var applied = _nodes.Select(node => node.Engine.Find(GroupOf(leader))!.AppliedIndex).ToList();
        Assert.True(
            applied.Count(index => index >= last) > _nodes.Count / 2,
            $"group {GroupOf(leader)} ends at {last}, and its replicas have applied {string.Join(", ", applied)}");
    }
}
