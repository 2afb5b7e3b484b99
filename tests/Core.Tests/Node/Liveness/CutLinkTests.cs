using TimeMachine.Core.Encoding;
using TimeMachine.Core.Node;
using TimeMachine.Core.Peers;

namespace TimeMachine.Core.Tests.Node;

public sealed class CutLinkTests
{
    private readonly PullWorld _pull = new();

    private NodeWorld World => _pull.World;

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void The_leaders_move_to_the_node_that_all_reach(bool isCutThere, bool isCutBack)
    {
        var there = (_pull.First.Id, _pull.Front.Id);
        World.IsLost = sent => (isCutThere && (sent.From, sent.To) == there)
            || (isCutBack && (sent.To, sent.From) == there);

        World.Run(3_500);
        _pull.CreateDue();

        Assert.Equal((_pull.Third, _pull.Third), (_pull.Leader, World.Leader));
        Assert.Equal([_pull.Front.Id], _pull.First.Core.Fitness.CutFrom);
        Assert.Single(_pull.Pull(_pull.Front, waitMs: 100));
    }

    [Fact]
    public void A_node_that_fails_and_returns_moves_no_leader_between_the_others()
    {
        var term = _pull.First.Core.Trigger.TermOf(PullWorld.Group);

        _pull.Isolate(_pull.Front);
        World.Run(4_000);
        Assert.Empty(_pull.First.Core.Fitness.CutFrom);
        World.IsLost = _ => false;
        World.Run(4_000);

        Assert.Equal(term, _pull.First.Core.Trigger.TermOf(PullWorld.Group));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(5, true)]
    public void Only_repeated_slow_syncs_move_a_leader(int syncCount, bool isMoved)
    {
        for (var i = 0; i < syncCount; i++)
        {
            _pull.First.IsDiskHanging = true;
            World.Create(_pull.Leader, PullWorld.VNode, $"{i}");
            World.Run(700);
            _pull.First.IsDiskHanging = false;
            World.Run(10);
        }

        World.Run(1_500);

        Assert.Equal(isMoved, _pull.Leader != _pull.First);
    }

    [Fact]
    public void The_messages_of_level_4_keep_their_bytes()
    {
        var list = new ByteWriter();
        var demand = new ByteWriter();

        new ContactList(7, TakesLeaders: true, [new(2), new(3)]).Write(list);
        new PullDemand(NodeWorld.Mail, Session: 7, Grant: 1, SlotCount: 5, SendsReceipts: true).Write(demand);

        Assert.Equal("070000000000000001020203", Convert.ToHexString(list.Written));
        Assert.EndsWith("0700000000000000020501", Convert.ToHexString(demand.Written), StringComparison.Ordinal);
        Assert.Null(ContactList.Decode(list.Written[..^1]));
        Assert.False(PullDemand.Decode(demand.Written[..^1])!.Value.SendsReceipts);
    }

    [Fact]
    public void The_waits_for_disks_follow_the_other_fields_of_a_contact_list()
    {
        var waits = new DiskWaits(LogMs: 200, DataMs: null, IsLogStalled: true);
        var list = new ByteWriter();

        new ContactList(7, TakesLeaders: true, [new(2), new(3)]) { Disks = waits }.Write(list);

        Assert.Equal("07000000000000000102020390030101", Convert.ToHexString(list.Written));
        Assert.Equal(waits, ContactList.Decode(list.Written)!.Disks);
        Assert.Null(ContactList.Decode(list.Written[..^1]));
    }
}
