using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Compares forecasts with what then happens. The clock starts on Tuesday, 2030-01-01, at 00:00 UTC.</summary>
public sealed class ForecastTests : IAsyncLifetime
{
    private const string Forecast = "/count/default/forecast";
    private const long HourMs = 3_600_000;
    private TimeMachineTestServer _server = null!;
    private RestProbe _rest = null!;
    private long _startMs;

    public async ValueTask InitializeAsync()
    {
        _server = await TimeMachineTestServer.StartAsync();
        _rest = new RestProbe(_server);
        _startMs = _server.Time.GetUtcNow().ToUnixTimeMilliseconds();
    }

    public ValueTask DisposeAsync()
    {
        _rest.Dispose();
        return _server.DisposeAsync();
    }

    [Fact]
    public async Task With_jobs_and_schedules_the_forecast_for_a_rate_is_within_a_tenth()
    {
        await PutRouteAsync("hook", """ "rate_per_s":10 """);
        await CreateAsync(count: 300, firstMs: 9 * HourMs, gapMs: 20);
        for (var i = 0; i < 40; i++)
        {
            await PutScheduleAsync("s" + i, """ "cron":"0 10,15 * * *","time_zone":"Europe/Berlin" """);
        }

        var route = (await _rest.GetAsync(Forecast))["routes"]![0]!;
        await _server.AdvanceAsync(TimeSpan.FromHours(24));

        var estimate = route["estimate"]!;
        Assert.Equal([300, 80, 380], [SumOf(route["stored"]), SumOf(route["coming"]), _server.Deliveries.Count]);
        Assert.Equal(_startMs + (9 * HourMs), (long)estimate["over_rate_from"]!);
        AssertNear(_server.Deliveries.Max(WaitMsOf), (long)estimate["lateness_max_ms"]!);
        AssertNear(LastSentMs - (14 * HourMs), (long)estimate["backlog_ends_at"]! - _startMs - (14 * HourMs));
    }

    [Fact]
    public async Task With_a_backlog_across_a_closing_the_forecast_is_within_a_tenth()
    {
        const string Hours = """{"open":[{"days":["tue","wed"],"from":"09:00","to":"09:01"}]}""";
        await PutRouteAsync("hook", $""" "rate_per_s":5,"hours":{Hours} """);
        await CreateAsync(count: 380, firstMs: HourMs, gapMs: 1_000);
        await PutScheduleAsync("hourly", """ "cron":"30 * * * *","count":20 """);

        var estimate = (await _rest.GetAsync(Forecast))["routes"]![0]!["estimate"]!;
        await _server.AdvanceAsync(TimeSpan.FromHours(48));

        const long SecondOpeningMs = 33 * HourMs;
        Assert.Equal(400, _server.Deliveries.Count);
        Assert.Equal(400, (long)estimate["outside_hours"]!);
        Assert.Equal(_startMs + (HourMs / 2), (long)estimate["outside_hours_from"]!);
        Assert.All(_server.Deliveries, static sent => Assert.Equal((9, 0), (sent.SentAt.Hour, sent.SentAt.Minute)));
        AssertNear(60_000, (long)estimate["lateness_max_ms"]!);
        AssertNear(_server.Deliveries.Max(WaitMsOf), (long)estimate["wait_max_ms"]!);
        AssertNear(LastSentMs - SecondOpeningMs, (long)estimate["backlog_ends_at"]! - _startMs - SecondOpeningMs);
    }

    [Fact]
    public async Task Each_job_counts_once_and_a_paused_schedule_not_at_all()
    {
        await PutRouteAsync("hook", """ "paused":true """);
        await PutRouteAsync("idle", """ "rate_per_s":1 """);
        await CreateAsync(count: 2, firstMs: 1, gapMs: 0);
        await PutScheduleAsync("often", """ "cron":"*/10 * * * * *" """);
        await PutScheduleAsync("paused", """ "cron":"* * * * *" """);
        await _rest.SendAsync("POST", "/schedule/default/jobs/paused/pause");

        // The schedule has just created its first job.
        await _server.AdvanceAsync(TimeSpan.FromMilliseconds(9_900));
        var forecast = await _rest.GetAsync(Forecast + "?window_ms=150000&step_ms=60000");

        const string Counts = """ "overdue":2,"stored":[1,0,0],"coming":[5,6,3] """;
        const string Estimate = """
            {"outside_hours":0,"left_out":["lanes","retries","recipient","expiry","overlap","new_jobs","bursts"]}
            """;
        var route = $$"""{"id":"hook",{{Counts.Trim()}},"paused":true,"estimate":{{Estimate}}""";
        Assert.Contains($$"""{{Counts.Trim()}},"exact":true,"routes":[{{route}}""" + "}]", forecast.ToJsonString());
        Assert.Equal(0, SumOf((await _rest.GetAsync(Forecast + "?route=idle"))["coming"]));
    }

    [Theory]
    [InlineData("window_ms=604800001", 400, "window_ms")]
    [InlineData("step_ms=59999", 400, "step_ms")]
    [InlineData("route=gone", 404, "gone")]
    public async Task A_bad_parameter_is_named(string query, int status, string name) =>
        Assert.Contains(name, (await _rest.SendAsync("GET", $"{Forecast}?{query}", status: status)).ToJsonString());

    private long LastSentMs => _server.Deliveries[^1].SentAt.ToUnixTimeMilliseconds() - _startMs;

    private static long WaitMsOf(Delivery sent) => (long)(sent.SentAt - sent.TriggerTime).TotalMilliseconds;

    private static long SumOf(JsonNode? counts) => counts!.AsArray().Sum(static count => (long)count!);

    private static void AssertNear(long real, long forecast) => Assert.InRange(forecast, real * 0.9, real * 1.1);

    private Task<JsonNode> PutRouteAsync(string id, string fields) =>
        _rest.SendAsync("PUT", "/route/default/" + id, $$"""{"webhook_url":"https://shop.example/",{{fields}} }""");

    private Task<JsonNode> PutScheduleAsync(string id, string fields) =>
        _rest.SendAsync("PUT", "/schedule/default/jobs/" + id, $$"""{"route":"hook","meta":1,{{fields}} }""");

    private async Task CreateAsync(int count, long firstMs, long gapMs) =>
        await _server.Client.Jobs("jobs").CreateManyAsync(
        [
            .. Enumerable.Range(0, count).Select(index => new JobSpec
            {
                Route = "hook",
                Meta = "1",
                TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(_startMs + firstMs + (index * gapMs)),
            }),
        ]);
}
