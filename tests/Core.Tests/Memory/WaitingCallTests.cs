using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Tests.Node;

namespace TimeMachine.Core.Tests.Memory;

/// <summary>A call that waits for the disk or for memory holds up no other.</summary>
public sealed class WaitingCallTests
{
    private readonly NodeWorld _world = new();

    public WaitingCallTests()
    {
        Assert.True(_world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(request: 1))).IsOk);
        Assert.True(_world.Answer(_world.Create(Node, 0, "cold")).IsOk);
        Assert.True(_world.Answer(_world.Create(Node, 0, "warm")).IsOk);
    }

    private TestNode Node => _world.Nodes[0];

    private BreakableRows Rows => Node.Rows[NodeWorld.VNode(0)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Calls_for_a_cold_job_share_one_fetch_and_keep_their_order(bool hasFailed)
    {
        Rows.Cache = new OneColdJob();
        var cancel = _world.Cancel(Node, 0, "cold");
        var createAgain = _world.Create(Node, 0, "cold", delayMs: 60_000);

        Assert.True(_world.Answer(_world.Cancel(Node, 0, "warm")).IsOk);
        Assert.False(_world.IsAnswered(cancel) || _world.IsAnswered(createAgain));

        Rows.Cache = null;
        var fetch = Assert.Single(Node.Fetches);
        fetch.End(hasFailed, _world.Now, Node.Output);

        Assert.Equal(FetchPriority.Call, fetch.Priority);
        Assert.True(_world.Answer(cancel).IsOk);
        Assert.Equal(JobState.Cancelled, _world.Answer(createAgain).State);
    }

    [Fact]
    public void A_new_job_waits_for_a_checkpoint_while_a_cancel_goes_on()
    {
        FillMemtables();
        var create = _world.Create(Node, 0, "new");

        Assert.True(_world.Answer(_world.Cancel(Node, 0, "warm")).IsOk);
        Assert.False(_world.IsAnswered(create));

        Node.Core.OnCheckpointEnded(NodeWorld.VNode(0), new LogIndex(1), _world.Now);
        Assert.True(_world.Answer(create).IsOk);
    }

    [Fact]
    public void A_new_job_that_gets_no_memory_is_refused_and_not_stored()
    {
        FillMemtables();

        Assert.Equal(ErrorCode.Overloaded, _world.Answer(_world.Create(Node, 0, "new")).Code);
        Assert.Equal(ErrorCode.JobNotFound, _world.Answer(_world.Get(Node, 0, "new")).Code);
    }

    [Fact]
    public void A_store_whose_merges_are_behind_refuses_only_new_jobs()
    {
        Rows.IsBehind = true;

        Assert.Equal(ErrorCode.Overloaded, _world.Answer(_world.Create(Node, 0, "new")).Code);
        Assert.True(_world.Answer(_world.Cancel(Node, 0, "warm")).IsOk);
    }

    /// <summary>Begins a checkpoint of four fifths of the budget.</summary>
    private void FillMemtables()
    {
        Rows.ExtraBytes = NodeWorld.Options.Checkpoints.FreshBytesMax / 5 * 4;
        _world.Answer(_world.Create(Node, 0, "large"));
        _world.Run(1);
        Rows.ExtraBytes = 0;
    }

    private sealed class OneColdJob : IRowCache
    {
        public bool Has(ReadOnlySpan<byte> key, out bool exists)
        {
            exists = false;
            return TryPeek(key, out _);
        }

        public bool TryPeek(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
        {
            value = default;
            return key.IndexOf("cold"u8) < 0;
        }

        public bool HasPage(byte[] from, byte[] toExclusive, int rowsMax) => true;

        public ReadOnlyMemory<byte> Load(byte[] key) => throw new NotSupportedException();

        public void LoadPage(byte[] from, byte[] toExclusive, int rowsMax) => throw new NotSupportedException();
    }
}
