using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Router;

/// <summary>Waiting and unanswered requests are bounded in bytes.</summary>
public sealed class IntakeBytesTests
{
    private const int Large = 200_000;

    private readonly Intake _intake = new(
        new IntakeOptions { WaitingBytesMax = 1 << 20 }, new LeaderCache(ShardPlanner.Plan([new NodeId(1)], 4, 1)));

    private ulong _token;

    [Fact]
    public void Large_requests_leave_room_for_small_ones_and_for_other_databases()
    {
        Assert.Equal(3, Enumerable.Range(0, 10).Count(_ => TryAdd("shop", Large)));

        Assert.True(TryAdd("shop", metaBytes: 0));
        Assert.True(TryAdd("other", Large));
        Assert.False(_intake.MayBegin("third", count: 1_000, bytes: 0));
    }

    [Fact]
    public void A_sent_request_counts_until_its_response_even_if_it_is_overdue()
    {
        TryAdd("shop", Large);
        _intake.TryTake(out var node, out var request);
        _intake.OnSent(node, request, default);

        _intake.Expire(new MonoMs(5_000), []);
        Assert.Equal(Large, _intake.Bytes);

        _intake.OnEnded(request.Token, new MonoMs(5_000));
        Assert.Equal(0, _intake.Bytes);
    }

    private bool TryAdd(string database, int metaBytes)
    {
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            Key = JobKey.Of(database, "orders", "o1"),
            Content = new JobContent { Route = RouteKey.Of(database, "r"), Meta = new byte[metaBytes] },
        };
        return _intake.TryAdd(++_token, request, batch: 0, default);
    }
}
