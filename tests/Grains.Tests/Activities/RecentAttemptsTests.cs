using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Activities;

public sealed class RecentAttemptsTests
{
    private static readonly AttemptResult Accepted = AttemptResult.Done(200, 1);
    private static readonly AttemptResult Refused = AttemptResult.Refused(AttemptVerdict.Retry, 500, 1);
    private readonly ManualTime _time = new();
    private readonly RecentAttempts _attempts;

    public RecentAttemptsTests() => _attempts = new RecentAttempts(_time, recordsMax: 31);

    [Fact]
    public void An_attempt_counts_for_an_hour()
    {
        Add("shop", "hook", Refused);
        _time.Advance(TimeSpan.FromMinutes(59));
        Add("shop", "hook", Accepted);
        var before = Read("shop");

        _time.Advance(TimeSpan.FromMinutes(1));

        var after = Read("shop").Routes["hook"];
        Assert.Equal((1, 1), (before.FailedCounts[0], before.SucceededCounts[^1]));
        Assert.Equal(500, before.Routes["hook"].LastError?.Status);
        Assert.Equal((1, 0, null), (after.SucceededCount, after.FailedCount, after.LastError));
    }

    [Fact]
    public void A_duration_counts_for_an_hour_if_the_end_of_its_attempt_is_known()
    {
        var (route, job) = (RouteKey.Of("shop", "hook"), JobKey.Of("shop", "orders", "a"));
        _attempts.Add(route, job, AttemptResult.NotConnected(durationMs: 900), latenessMs: null);
        Add("shop", "hook", AttemptResult.Lost(AttemptError.LeaseExpired, durationMs: 900));
        Add("shop", "hook", AttemptResult.Lost(AttemptError.LeaderLost, durationMs: 900));
        Add("shop", "hook", AttemptResult.Lost(AttemptError.Timeout, durationMs: 7));
        _time.Advance(TimeSpan.FromMinutes(30));
        Add("shop", "hook", Accepted);
        var before = Read("shop").Routes["hook"].Durations!.ToDuration()!;

        _time.Advance(TimeSpan.FromMinutes(30));

        Assert.Equal((1, 7), (before.P50Ms, before.MaxMs));
        Assert.Equal(1, Read("shop").Routes["hook"].Durations!.ToDuration()!.MaxMs);
    }

    [Fact]
    public void The_departure_of_a_process_is_a_loss_for_an_hour()
    {
        Add("shop", "hook", Accepted);
        var before = Read("shop").HasLosses;

        _attempts.NoteDeparture();
        _time.Advance(TimeSpan.FromMinutes(59));
        var during = (Read("shop").HasLosses, Read("idle").HasLosses);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal((false, (true, true), false), (before, during, Read("shop").HasLosses));
    }

    [Fact]
    public void An_attempt_that_finds_no_room_is_a_loss_for_its_database_only()
    {
        foreach (var i in Enumerable.Range(0, 40))
        {
            Add($"db-{i}", "hook", Accepted);
        }

        Assert.Equal((false, true, true), (Read("db-0").HasLosses, Read("db-15").HasLosses, Read("db-39").HasLosses));
    }

    [Fact]
    public void A_closed_idle_connection_is_no_failure()
    {
        Add("shop", "hook", AttemptResult.NotSent(1));

        Assert.Empty(Read("shop").Routes);
    }

    [Fact]
    public void A_database_with_many_routes_leaves_room_for_its_failing_ones_and_for_other_databases()
    {
        Add("early", "hook", Accepted);
        foreach (var i in Enumerable.Range(0, 100))
        {
            Add("large", $"good-{i}", Accepted);
        }

        foreach (var i in Enumerable.Range(0, 100))
        {
            Add("large", $"bad-{i}", Refused);
        }

        Add("late", "hook", Accepted);

        var large = Read("large");
        Assert.Equal((100, 100, 14), (large.SucceededCounts[^1], large.FailedCounts[^1], large.Routes.Count));
        Assert.Contains("bad-0", large.Routes);
        Assert.Single(Read("early").Routes);
        Assert.Single(Read("late").Routes);
    }

    [Fact]
    public void Idle_records_make_room_after_an_hour()
    {
        foreach (var i in Enumerable.Range(0, 100))
        {
            Add($"old-{i}", "hook", Accepted);
        }

        Assert.Empty(Read("old-99").Routes);
        _time.Advance(TimeSpan.FromHours(1));

        Add("old-99", "hook", Accepted);

        Assert.Single(Read("old-99").Routes);
    }

    [Fact]
    public void Percentiles_of_several_nodes_are_at_most_a_quarter_too_high()
    {
        var random = new Random(1);
        for (var bits = 1; bits < 42; bits++)
        {
            var values = Enumerable.Range(0, 200).Select(_ => random.NextInt64(1L << bits)).Order().ToList();
            var (sum, other) = (new TimeHistogram(), new TimeHistogram());
            values.ForEach(value => (random.Next(2) == 0 ? sum : other).Add(value));

            sum.Add(other);

            var lateness = sum.ToLateness()!;
            Assert.InRange(lateness.P50Ms, values[99], values[99] + (values[99] / 4));
            Assert.InRange(lateness.P99Ms, values[197], values[197] + (values[197] / 4));
            Assert.Equal(values[^1], lateness.MaxMs);
        }
    }

    private void Add(string database, string route, AttemptResult result) =>
        _attempts.Add(RouteKey.Of(database, route), JobKey.Of(database, "orders", "a"), result, latenessMs: 3);

    private NodeActivity Read(string database) =>
        _attempts.Read(database, AttemptHour.MinuteOf(_time.GetUtcNow().ToUnixTimeMilliseconds()));
}
