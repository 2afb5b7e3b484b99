using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Tests.Activities;

/// <summary>Each replica has one change at each position from its floor to its head.</summary>
public sealed class EventReaderTests
{
    private readonly List<VNodeChanges> _replicas = [];

    [Fact]
    public async Task The_cursor_of_each_event_continues_with_the_next_one()
    {
        AddReplica(vnode: 0, node: 1, floor: 0, head: 4, leads: true);
        AddReplica(vnode: 1, node: 2, floor: 0, head: 3, leads: true);

        var page = await ReadAsync(1, 0);

        Assert.Equal([0, 1, 1, 2, 2, 3], page.Events.Select(change => change.AtMs));
        foreach (var (index, change) in page.Events.Index())
        {
            var rest = await ReadAsync(EventCursor.Decode(change.Cursor, 2)!);
            Assert.Equal(IdsOf(page)[(index + 1)..].Order(), IdsOf(rest).Order());
        }
    }

    [Fact]
    public async Task A_page_that_is_cut_continues_where_it_ended()
    {
        AddReplica(vnode: 0, node: 1, floor: 0, head: 700, leads: true);
        AddReplica(vnode: 1, node: 1, floor: 0, head: 700, leads: true);

        var first = await ReadAsync(0, 0);
        var second = await ReadAsync(EventCursor.Decode(first.Cursor, 2)!);

        Assert.Equal((1_000, true), (first.Events.Length, first.HasMore));
        Assert.Equal((400, false), (second.Events.Length, second.HasMore));
        Assert.Empty(IdsOf(first).Intersect(IdsOf(second)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_follower_serves_the_changes_that_a_restarted_node_lacks(bool leads)
    {
        AddReplica(vnode: 0, node: 1, floor: 7, head: 9, leads);
        AddReplica(vnode: 0, node: 2, floor: 0, head: 8, leads: false);

        Assert.Equal(["0/6", "0/7"], IdsOf(await ReadAsync(6)));
    }

    [Fact]
    public async Task Two_leaders_of_a_vnode_cause_no_repeat()
    {
        AddReplica(vnode: 0, node: 1, floor: 0, head: 1, leads: true);
        AddReplica(vnode: 0, node: 2, floor: 0, head: 2, leads: true);

        Assert.Equal(["0/0", "0/1"], IdsOf(await ReadAsync(0)));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(10)]
    public async Task A_position_that_no_replica_has_is_a_gap_up_to_the_present(long position)
    {
        AddReplica(vnode: 0, node: 1, floor: 7, head: 9, leads: true);
        AddReplica(vnode: 0, node: 2, floor: 5, head: 8, leads: false);

        var page = await ReadAsync(position);

        Assert.Equal((true, 0, EventCursor.Encode([9])), (page.IsGap, page.Events.Length, page.Cursor));
    }

    [Fact]
    public async Task A_vnode_without_a_leader_keeps_its_position_and_does_not_delay_the_others()
    {
        AddReplica(vnode: 0, node: 1, floor: 7, head: 9, leads: false);
        AddReplica(vnode: 1, node: 1, floor: 0, head: 1, leads: true);

        var page = await ReadAsync(4, 0, 5);

        Assert.Equal((false, false, EventCursor.Encode([4, 1, 5])), (page.IsGap, page.HasMore, page.Cursor));
    }

    [Fact]
    public void A_cursor_has_fixed_bytes_and_no_other_text_makes_its_decoder_throw()
    {
        long[] positions = [ChangePosition.At(new(70), 0).Value, ChangePosition.At(new(68), 3).Value];
        var random = new Random(1);

        Assert.Equal("AZgCBQM", EventCursor.Encode(positions));
        Assert.Equal(positions, EventCursor.Decode("AZgCBQM", 2));
        Assert.All(["", "!", "AZgC", "AZgCBQMA", "ApgCBQM", "AQMA"], text => Assert.Null(EventCursor.Decode(text, 2)));
        for (var i = 0; i < 10_000; i++)
        {
            var text = "Af" + new string(random.GetItems<char>("_-8AQg= ", random.Next(30)));
            Assert.All(EventCursor.Decode(text, 2) ?? [], position => Assert.True(position >= 0));
        }
    }

    private static List<string> IdsOf(EventPage page) => [.. page.Events.Select(change => change.Id)];

    private static VNodeChanges Serve(VNodeChanges replica, ChangeQuery query)
    {
        var from = query.Positions[replica.VNode];
        var isSource = query.Sources.TryGetValue(replica.VNode, out var node)
            ? node == replica.Node
            : replica.LeaderEnd is not null;
        var events = Enumerable.Range((int)from, (int)Math.Max(0, replica.Head - from)).Select(position => (
            (long)position,
            new JobEvent { Collection = "c", Id = $"{replica.VNode}/{position}", Route = "r", AtMs = position }));
        return isSource && from >= replica.Floor
            ? replica with { Next = Math.Max(from, replica.Head), Events = [.. events] }
            : replica;
    }

    private void AddReplica(int vnode, int node, long floor, long head, bool leads) => _replicas.Add(
        new VNodeChanges { VNode = vnode, Node = node, Floor = floor, Head = head, LeaderEnd = leads ? head : null });

    private Task<VNodeChanges[]> AskAllAsync(ChangeQuery query) =>
        Task.FromResult(_replicas.Select(replica => Serve(replica, query)).ToArray());

    private Task<EventPage> ReadAsync(params long[] positions) =>
        new EventReader(AskAllAsync, positions.Length)
            .ReadAsync(new ChangeQuery { Database = "shop", Selector = new JobSelector(), Positions = positions });
}
