using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Testing;

public sealed class TestServerTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);
    private static readonly RouteSpec Route = new() { WebhookUrl = "https://shop.example/hook" };
    private readonly CountingTime _time = new();
    private TimeMachineTestServer _cluster = null!;

    private JobsClient Jobs => _cluster.Client.Jobs("timers");

    private RoutesClient Routes => _cluster.Client.Routes();

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync(_time);
        await Routes.PutAsync("hook", Route);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Ten_thousand_timers_of_a_year_arrive_once_and_exactly_on_time()
    {
        var (random, start, watch) = (new Random(1), _cluster.Time.GetUtcNow(), Stopwatch.StartNew());
        var delays = Enumerable.Range(0, 10_000).Select(_ => random.NextInt64((long)Year.TotalMilliseconds)).ToList();
        await Jobs.CreateManyAsync(delays.Select((ms, i) => Job($"{i}", TimeSpan.FromMilliseconds(ms))));

        await _cluster.AdvanceAsync(Year);

        output.WriteLine($"{watch.ElapsedMilliseconds} ms");
        Assert.Equal(delays.Order().Select(ms => start.AddMilliseconds(ms)), _cluster.Deliveries.Select(d => d.SentAt));
        Assert.Equal(10_000, _cluster.Deliveries.DistinctBy(delivery => delivery.JobId).Count());
        Assert.Equal(start + Year, _cluster.Time.GetUtcNow());

        // The duration depends on the machine. The work, counted in readings of the clock, does not.
        output.WriteLine($"{_time.ReadCount} readings");
        Assert.InRange(_time.ReadCount, 10_000, 2_000_000);
    }

    [Fact]
    public async Task A_job_is_sent_at_its_millisecond_and_is_then_delivered()
    {
        await Jobs.CreateAsync(Job("a", TimeSpan.FromMinutes(15)));

        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(15) - TimeSpan.FromTicks(1));
        Assert.Empty(_cluster.Deliveries);
        await _cluster.AdvanceAsync(TimeSpan.FromTicks(1));

        Assert.Equal("a", Assert.Single(_cluster.Deliveries).JobId);
        Assert.Equal(JobState.Succeeded, (await Jobs.GetAsync("a"))!.State);
    }

    [Fact]
    public async Task A_herd_is_sent_completely_by_the_advance_that_reaches_it()
    {
        await Jobs.CreateManyAsync(Enumerable.Range(0, 15_000).Select(i => Job($"{i}", TimeSpan.FromHours(1))));

        await _cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(15_000, _cluster.Deliveries.Count);
    }

    [Fact]
    public async Task Large_jobs_pass_through_checkpoints()
    {
        var meta = $"\"{new string('x', 250_000)}\"";
        await Jobs.CreateManyAsync(
            Enumerable.Range(0, 60).Select(i => Job($"{i}", TimeSpan.FromHours(1 + i)) with { Meta = meta }));

        await _cluster.AdvanceAsync(Year);

        Assert.Equal(60, _cluster.Deliveries.Count(delivery => delivery.Meta == meta));
    }

    [Fact]
    public async Task A_failing_job_is_retried_for_three_days_and_can_be_redriven()
    {
        _cluster.RespondWith(HttpStatusCode.InternalServerError);
        await Jobs.CreateAsync(Job("a", TimeSpan.Zero));

        await _cluster.AdvanceAsync(TimeSpan.FromDays(4));

        Assert.Equal(JobState.Dead, (await Jobs.GetAsync("a"))!.State);
        Assert.InRange((_cluster.Deliveries[^1].SentAt - _cluster.Deliveries[0].SentAt).TotalDays, 2.9, 3.1);
        _cluster.RespondWith(HttpStatusCode.OK);
        await Jobs.RedriveAsync("a");
        await _cluster.AdvanceAsync(TimeSpan.Zero);
        Assert.Equal(200, _cluster.Deliveries[^1].Status);
        Assert.Single(_cluster.Deliveries.DistinctBy(delivery => delivery.WebhookId));
    }

    [Fact]
    public async Task Jobs_wait_for_an_overloaded_recipient()
    {
        _cluster.RespondWith(HttpStatusCode.ServiceUnavailable);
        await Jobs.CreateManyAsync(Enumerable.Range(0, 20).Select(i => Job($"{i}", TimeSpan.Zero)));
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(5));

        _cluster.RespondWith(HttpStatusCode.OK);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(20, _cluster.Deliveries.Count(delivery => delivery.Status == 200));
    }

    [Fact]
    public async Task A_paused_route_lets_a_year_pass_and_sends_after_the_resume()
    {
        await Routes.PauseAsync("hook");
        await Jobs.CreateAsync(Job("waits", TimeSpan.FromHours(1)));
        await Jobs.CreateAsync(Job("expires", TimeSpan.FromHours(1)) with { ExpireAfter = TimeSpan.FromHours(1) });
        await _cluster.AdvanceAsync(Year);
        Assert.Empty(_cluster.Deliveries);

        await Routes.ResumeAsync("hook");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal("waits", Assert.Single(_cluster.Deliveries).JobId);
    }

    [Fact]
    public async Task A_rate_limit_holds_on_the_fake_clock()
    {
        await Routes.PutAsync("hook", Route with { RatePerSecond = 10 });
        await Jobs.CreateManyAsync(Enumerable.Range(0, 50).Select(i => Job($"{i}", TimeSpan.FromHours(1))));

        await _cluster.AdvanceAsync(Year);

        var sent = _cluster.Deliveries.Select(delivery => delivery.SentAt).ToList();
        Assert.Equal(50, sent.Count);
        Assert.All(sent.Zip(sent.Skip(10)), pair => Assert.InRange((pair.Second - pair.First).TotalSeconds, 1, 2));
    }

    [Fact]
    public async Task A_clock_that_is_advanced_directly_makes_jobs_late()
    {
        await Jobs.CreateAsync(Job("a", TimeSpan.FromHours(1)));
        _cluster.Time.Advance(TimeSpan.FromHours(3));

        await _cluster.AdvanceAsync(TimeSpan.Zero);

        var delivery = Assert.Single(_cluster.Deliveries);
        Assert.Equal(TimeSpan.FromHours(2), delivery.SentAt - delivery.TriggerTime);
    }

    [Fact]
    public async Task Refusals_are_those_of_a_real_node()
    {
        await Jobs.CreateAsync(Job("a", Year));

        Assert.Equal("E010", await CodeOfAsync(Jobs.CreateAsync(Job("b", Year) with { Route = "none" })));
        Assert.Equal("E003", await CodeOfAsync(Jobs.CreateAsync(Job("a", Year) with { Meta = "2" })));
        Assert.Equal("E012", await CodeOfAsync(Routes.DeleteAsync("hook")));
        Assert.Equal("E026", await CodeOfAsync(_cluster.Client.GetClusterAsync()));
        Assert.True(await Routes.DeleteAsync("hook", force: true));
        Assert.False(await Routes.DeleteAsync("hook"));
    }

    private static async Task<string?> CodeOfAsync(Task call) =>
        (await Assert.ThrowsAsync<TimeMachineException>(() => call)).Code;

    private static JobSpec Job(string id, TimeSpan delay) =>
        new() { Id = id, Delay = delay, Route = "hook", Meta = "1" };

    private sealed class CountingTime : FakeTimeProvider
    {
        public long ReadCount { get; private set; }

        public override DateTimeOffset GetUtcNow()
        {
            ReadCount++;
            return base.GetUtcNow();
        }
    }
}
