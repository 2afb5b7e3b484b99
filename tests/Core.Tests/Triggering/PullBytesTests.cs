using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>A node grants only as many bytes as its polls can return and its memory can hold.</summary>
public sealed class PullBytesTests
{
    private const int Large = 200_000;
    private readonly PullMemory _memory = new(8 << 20);
    private readonly OpenGrants _grants = new(new PeerView(new NodeId(1), listIntervalMs: 300));

    [Theory]
    [InlineData(200, 1_000 * 328)]
    [InlineData(Large, Grant.BytesMax)]
    public void One_poll_is_granted_about_one_response_among_all_leaders(int metaBytes, int expectedBytes)
    {
        GrantFor("shop", pollCount: 1, metaBytes);

        Assert.InRange(_memory.Bytes, expectedBytes, expectedBytes * 11 / 10);
    }

    [Fact]
    public void Large_jobs_leave_room_for_small_ones_and_for_other_databases()
    {
        GrantFor("shop", pollCount: 64, Large);

        Assert.Equal(4 << 20, _memory.Bytes);
        Assert.Equal(0, GrantFor("shop", pollCount: 1, Large));
        Assert.Equal(1_000, GrantFor("shop", pollCount: 1, metaBytes: 200));
        Assert.NotEqual(0, GrantFor("other", pollCount: 1, Large));
    }

    [Fact]
    public void A_lapsed_grant_frees_its_bytes()
    {
        GrantFor("shop", pollCount: 1, Large);

        _grants.TakeLapsed(new MonoMs(PullTiming.GrantMs));

        Assert.Equal(0, _memory.Bytes);
    }

    internal static PulledJob JobOf(int metaBytes) => new()
    {
        Group = default,
        Key = JobKey.Of("d", "c", "a"),
        Lease = default,
        Attempt = 1,
        TriggerTime = default,
        LeaseMs = 1,
        TimeoutMs = 1,
        Content = new JobContent { Route = RouteKey.Of("d", "r"), Meta = new byte[metaBytes] },
    };

    /// <summary>Returns the slots that three leaders get for a route that has had jobs of this size.</summary>
    private int GrantFor(string database, int pollCount, int metaBytes)
    {
        var route = new RoutePolls(RouteKey.Of(database, "r"), _memory) { WantedCount = pollCount * 1_000 };
        for (var i = 0; i < 30; i++)
        {
            route.Buffer(new BufferedJob(JobOf(metaBytes), default));
            route.TakeBuffered();
            route.OnSupply(new NodeId(1 + (i % 3)), new Supply(10_000, default), default);
        }

        for (var i = 0; i < pollCount; i++)
        {
            route.Polls.AddLast(new Poll((ulong)i, route, 1_000, MonoMs.Never));
        }

        var shares = new List<(NodeId Node, int SlotCount)>();
        route.Divide(default, shares);
        shares.ForEach(share => _grants.Add(route, share.Node, share.SlotCount, default));
        return route.GrantedCount;
    }
}
