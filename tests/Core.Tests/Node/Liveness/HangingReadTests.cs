using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Node 1 has the only replicas of two vnodes, and no read of the first one ends.</summary>
public sealed class HangingReadTests
{
    private const int Neighbour = 2;
    private static readonly GroupId Hanging = NodeWorld.VNode(0);
    private readonly NodeWorld _world = new(new TriggerOptions { ScanLostMs = 200, WindowMs = 4_000 });

    public HangingReadTests()
    {
        Assert.True(_world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(request: 1))).IsOk);
        Node.Create(NodeWorld.VNode(Neighbour), replica: 9, NodeWorld.OnlyOn(node: 1, replica: 9));
        _world.Run(1_000);
        Assert.True(_world.Answer(_world.Create(Node, vnode: 0, "hanging", delayMs: 6_000)).IsOk);
        Assert.True(_world.Answer(_world.Create(Node, Neighbour, "neighbour", delayMs: 15_000)).IsOk);
        Node.Rows[Hanging].Cache = new ColdCache();
        Node.Core.Fitness.DataDisk.OnReadBegun(Hanging, FetchPriority.Bulk, _world.Now);
    }

    private TestNode Node => _world.Nodes[0];

    [Fact]
    public void The_jobs_of_the_other_vnode_are_still_found_and_claimed()
    {
        _world.RunUntil(() => Node.Sends.Count > 0);

        Assert.InRange(Node.Fetches.Count, 1, 20);
    }

    [Fact]
    public void Its_waiting_calls_leave_room_for_those_of_the_other_vnode()
    {
        _world.RunUntil(() => Node.Core.Fitness.IsDiskSlow);

        for (var call = 0; call < NodeWorld.Options.CallsMax; call++)
        {
            _world.Get(Node, vnode: 0, "hanging");
        }

        Assert.True(_world.Answer(_world.Get(Node, Neighbour, "neighbour")).IsOk);
    }

    private sealed class ColdCache : IRowCache
    {
        public bool Has(ReadOnlySpan<byte> key, out bool exists)
        {
            exists = false;
            return false;
        }

        public bool TryPeek(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
        {
            value = default;
            return false;
        }

        public bool HasPage(byte[] from, byte[] toExclusive, int rowsMax) => false;

        public ReadOnlyMemory<byte> Load(byte[] key) => throw new NotSupportedException();

        public void LoadPage(byte[] from, byte[] toExclusive, int rowsMax) => throw new NotSupportedException();
    }
}
