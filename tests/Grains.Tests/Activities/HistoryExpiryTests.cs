using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Activities;

public sealed class HistoryExpiryTests
{
    private const long AgeMs = 6 * TimeSpan.MillisecondsPerHour;
    private static readonly RouteKey Hook = RouteKey.Of("shop", "hook");
    private readonly ManualTime _time = new();
    private readonly RouteTable _routes = new();
    private readonly RecentAttempts _node;

    public HistoryExpiryTests()
    {
        _node = new RecentAttempts(_time);
        var failure = AttemptResult.Refused(AttemptVerdict.Retry, 500, durationMs: 1) with { Message = "no" };
        _node.Add(Hook, JobKey.Of("shop", "orders", "a"), failure, latenessMs: 0);
    }

    [Theory]
    [InlineData(AgeMs - 1, 1)]
    [InlineData(AgeMs, 0)]
    [InlineData(-AgeMs, 0)]
    public void A_route_keeps_its_counts_when_its_attempts_expire(long passedMs, int attemptCount)
    {
        _routes.Put(new Core.Catalog.Route { Key = Hook, WebhookUrl = "https://shop.example", Revision = new(1) });
        var query = WeekUntilNow();
        _time.Advance(TimeSpan.FromMilliseconds(passedMs));

        _node.Expire(AgeMs, _routes);

        Assert.Equal(attemptCount, _node.Read(query).Attempts.Count);
        Assert.Single(_node.Read(query).Steps);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public void A_missing_route_loses_its_history_only_if_the_node_has_a_route_table(long revision, int stepCount)
    {
        _routes.Reset([], new CommandNumber(revision));
        _time.Advance(TimeSpan.FromMilliseconds(AgeMs));

        _node.Expire(AgeMs, _routes);

        Assert.Equal(stepCount, _node.Read(WeekUntilNow()).Steps.Count);
    }

    [Fact]
    public void The_age_of_the_erasure_grows_while_the_file_cannot_be_written()
    {
        var missing = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var options = new NodeServiceOptions { Node = new NodeSettings { DataDirectory = missing } };
        var history = new HistoryLoop(_node, options, _time, NullLogger<HistoryLoop>.Instance);
        _time.Advance(TimeSpan.FromDays(30));

        history.Step(_routes);

        Assert.Equal(TimeSpan.FromDays(37.5), TimeSpan.FromMilliseconds(history.ErasureAgeMs));
    }

    private HistoryQuery WeekUntilNow() =>
        new("shop", "hook", HistoryRange.Week, _time.GetUtcNow().ToUnixTimeMilliseconds());
}
