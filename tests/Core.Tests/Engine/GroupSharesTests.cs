using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

/// <summary>Node 1 leads some groups with a voter on each node, and a neighbour that needs no other node.</summary>
public sealed class GroupSharesTests
{
    private const int TurnMs = 10;
    private const int EntryBytes = 4_000;
    private static readonly GroupId Neighbour = new(99);
    private static readonly GroupId First = new(1);
    private static readonly LogOptions LargeLog = EngineNode.SmallLog with { SlotsMax = 1_024 };
    private readonly List<EngineNode> _nodes = [];
    private readonly List<GroupId> _groups = [];
    private MonoMs _now = new(1);

    private MultiRaft Leader => _nodes[0].Engine;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 200)]
    [InlineData(6, 1)]
    public void Groups_that_cannot_commit_leave_room_in_the_log(int groupCount, int entriesPerTurn)
    {
        Start(groupCount, new EngineOptions(), EngineNode.SmallLog);
        HoldFollowers(isHeld: true);

        Propose(turnCount: 200, entriesPerTurn);

        Assert.Equal(ProposeStatus.Overloaded, Leader.Propose(First, new byte[EntryBytes], out _));
        Assert.All(_nodes, static node => Assert.False(node.Engine.Log.IsAtReserve));
        Assert.Equal(ProposeStatus.Accepted, Leader.Propose(Neighbour, new byte[EntryBytes], out _));
        HoldFollowers(isHeld: false);
        Run(turnCount: 50);
        Assert.Equal(ProposeStatus.Accepted, Leader.Propose(First, new byte[EntryBytes], out _));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    public void Groups_that_cannot_commit_leave_memory_for_entries(int groupCount)
    {
        Start(groupCount, new EngineOptions { EntryBytesMax = 1 << 20 }, LargeLog);
        HoldFollowers(isHeld: true);

        Propose(turnCount: 400);

        Assert.False(Leader.Entries.IsFull);
        Assert.Equal(ProposeStatus.Accepted, Leader.Propose(Neighbour, new byte[EntryBytes], out _));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_replica_that_cannot_apply_leaves_room_in_its_log(int node)
    {
        Start(groupCount: 1, new EngineOptions(), EngineNode.SmallLog);
        _nodes[node].StuckGroup = First;

        Propose(turnCount: 200);

        Assert.True(_nodes[node].Engine.Log.LagBytes(First) > 10 * EntryBytes);
        Assert.False(_nodes[node].Engine.Log.IsAtReserve);
    }

    [Fact]
    public void A_follower_that_cannot_write_a_checkpoint_leaves_room_in_its_log()
    {
        Start(groupCount: 1, new EngineOptions(), EngineNode.SmallLog);
        _nodes[1].Engine.Shares.Hanging = First;

        Propose(turnCount: 200);

        Assert.True(Leader.Find(First)!.CommitIndex.Value > 150);
        Assert.False(_nodes[1].Engine.Log.IsAtReserve);
    }

    [Fact]
    public void Applied_entries_do_not_count_against_a_share()
    {
        Start(groupCount: 1, new EngineOptions(), EngineNode.SmallLog);

        while (!Leader.Log.IsAtReserve)
        {
            Assert.Equal(ProposeStatus.Accepted, Leader.Propose(First, new byte[EntryBytes], out _));
            EngineNode.TurnAll(_nodes, _now, isCut: false);
            _now += TurnMs;
        }
    }

    private static Member Voter(GroupId group, int node) =>
        new(new ReplicaId((ulong)((100 * group.Value) + node)), new NodeId(node), MemberKind.Voter);

    private void Start(int groupCount, EngineOptions options, LogOptions log)
    {
        _groups.AddRange(Enumerable.Range(1, groupCount).Select(static number => new GroupId(number)));
        for (var node = 1; node <= 3; node++)
        {
            _nodes.Add(new EngineNode(node, options, log));
            foreach (var group in _groups)
            {
                var members = new Configuration([Voter(group, 1), Voter(group, 2), Voter(group, 3)]);
                Assert.True(_nodes[^1].Engine.Create(group, Voter(group, node).Replica, members, _now));
                _nodes[^1].Engine.SetCampaignAllowed(group, node == 1);
            }
        }

        var alone = Voter(Neighbour, 1);
        Assert.True(Leader.Create(Neighbour, alone.Replica, new Configuration([alone]), _now));
        Run(turnCount: 200);
    }

    /// <summary>The followers answer heartbeats, but acknowledge no entry.</summary>
    private void HoldFollowers(bool isHeld) => _nodes[1..].ForEach(node => node.IsSyncHeld = isHeld);

    private void Propose(int turnCount, int entriesPerTurn = 1)
    {
        for (var count = 1; count <= turnCount * entriesPerTurn; count++)
        {
            _groups.ForEach(group => Leader.Propose(group, new byte[EntryBytes], out _));
            Run(turnCount: count % entriesPerTurn == 0 ? 1 : 0);
        }
    }

    private void Run(int turnCount)
    {
        for (var turn = 0; turn < turnCount; turn++)
        {
            EngineNode.TurnAll(_nodes, _now, isCut: false);
            _now += TurnMs;
            foreach (var engine in _nodes.Select(static node => node.Engine))
            {
                engine.Groups.Where(core => core.Group != engine.Shares.Hanging).ToList()
                    .ForEach(core => engine.OnCheckpoint(core.Group, core.AppliedIndex));
            }
        }
    }
}
