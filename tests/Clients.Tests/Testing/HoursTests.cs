using System.Globalization;
using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Opening hours through REST. The clock starts on Tuesday, 2030-01-01, at 01:00 in Berlin.</summary>
public sealed class HoursTests : IAsyncLifetime
{
    private const string Path = "/route/default/hook";
    private const string Office = """{"days":["mon","tue","wed","thu","fri"],"from":"09:00","to":"17:00"}""";
    private const string Hours =
        $$"""{"time_zone":"Europe/Berlin","open":[{{Office}}],"closed_dates":["2030-01-01"]}""";
    private TimeMachineTestServer _server = null!;
    private RestProbe _rest = null!;

    private JobsClient Jobs => _server.Client.Jobs("orders");

    public async ValueTask InitializeAsync()
    {
        _server = await TimeMachineTestServer.StartAsync();
        _rest = new RestProbe(_server);
        await _rest.SendAsync("PUT", Path, $$"""{"webhook_url":"https://shop.example/","hours":{{Hours}}}""");
    }

    public ValueTask DisposeAsync()
    {
        _rest.Dispose();
        return _server.DisposeAsync();
    }

    [Fact]
    public async Task A_route_shows_its_hours_and_takes_its_own_response_back()
    {
        await _rest.SendAsync("PUT", Path, (await _rest.GetAsync(Path)).ToJsonString());

        var route = await _rest.GetAsync(Path);

        Assert.Equal(Hours, route["hours"]!.ToJsonString());
        Assert.False((bool)route["open_now"]!);
        Assert.Equal(MsOf("2030-01-02T09:00+01:00"), (long)route["opens_at"]!);
        Assert.Equal(MsOf("2030-01-02T17:00+01:00"), (long)route["closes_at"]!);
    }

    [Fact]
    public async Task A_job_of_a_weekend_with_a_change_of_the_clock_shows_its_time_and_is_sent_then()
    {
        var saturday = DateTimeOffset.FromUnixTimeMilliseconds(MsOf("2030-03-30T12:00+01:00"));
        var monday = MsOf("2030-04-01T09:00+02:00");
        await Jobs.CreateAsync(new() { Id = "a", Route = "hook", Meta = "1", TriggerTime = saturday });
        JsonNode[] shown =
        [
            await _rest.GetAsync("/job/default/orders/a"),
            (await _rest.GetAsync("/job/default/orders"))["jobs"]![0]!,
            (await _rest.GetAsync("/job/default"))["jobs"]![0]!,
        ];

        await _server.AdvanceAsync(TimeSpan.FromDays(100));

        Assert.All(shown, job => Assert.Equal(monday, (long)job["next_attempt_at"]!));
        Assert.All(shown, static job => Assert.True((bool)job["waits_for_opening"]!));
        Assert.Equal(monday, Assert.Single(_server.Deliveries).SentAt.ToUnixTimeMilliseconds());
        Assert.Equal(0, (long)(await _rest.GetAsync("/job/default/orders/a"))["lateness_ms"]!);
    }

    [Fact]
    public async Task Removing_the_hours_sends_the_waiting_jobs()
    {
        await Jobs.CreateAsync(new() { Route = "hook", Meta = "1", Delay = TimeSpan.Zero });
        await _server.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Empty(_server.Deliveries);

        await _rest.SendAsync("PATCH", Path, """{"hours":null}""");
        await _server.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Single(_server.Deliveries);
        Assert.Null((await _rest.GetAsync(Path))["open_now"]);
    }

    [Fact]
    public async Task A_night_uses_up_no_time_for_the_retries_of_a_worker()
    {
        var route = $$"""{"type":"pull","retry_for_ms":60000,"backoff_max_ms":1000,"hours":{{Hours}}}""";
        var services = new ServiceCollection().AddSingleton<List<DateTimeOffset>>();
        services.AddTimeMachine(_ => { })
            .AddJob<Report>("reports", "work").AddHandler<Report, Failing>().AddWorker("work");
        _server.AddTo(services);
        await using var application = services.BuildServiceProvider();
        await _server.ConnectWorkersAsync(application);
        await _rest.SendAsync("PUT", "/route/default/work", route);
        var closing = DateTimeOffset.FromUnixTimeMilliseconds(MsOf("2030-01-02T17:00+01:00"));
        var delay = closing.AddSeconds(-20) - _server.Time.GetUtcNow();
        await application.GetRequiredService<IJobScheduler>().ScheduleAsync(new Report(), delay, "a");

        await _server.AdvanceAsync(TimeSpan.FromDays(3));

        var opening = closing.AddHours(16);
        var runs = application.GetRequiredService<List<DateTimeOffset>>();
        Assert.Equal(opening, runs.First(run => run >= closing));
        Assert.InRange(runs[^1], opening.AddSeconds(40), opening.AddSeconds(42));
    }

    [Fact]
    public async Task Each_bad_part_is_refused_by_its_name_and_changes_nothing()
    {
        var before = (await _rest.GetAsync(Path)).ToJsonString();
        (string Field, string Hours)[] cases =
        [
            ("hours", "7"),
            ("hours.zone", """{"zone":"UTC"}"""),
            ("hours.open", "{}"),
            ("hours.open[0].day", """{"open":[{"day":"mon"}]}"""),
            ("hours.open", $$"""{"open":[{{string.Join(',', Enumerable.Repeat(Office, 33))}}]}"""),
            ("hours.open[0]", """{"open":[null]}"""),
            ("hours.open[1].days", $$"""{"open":[{{Office}},{"days":["monday",null],"from":"09:00","to":"17:00"}]}"""),
            ("hours.open[0].from", """{"open":[{"days":["mon"],"from":"24:00","to":"01:00"}]}"""),
            ("hours.open[0].to", """{"open":[{"days":["mon"],"from":"09:00","to":"24:01"}]}"""),
            ("hours.open[0].to", """{"open":[{"days":["mon"],"from":"09:00","to":"09:00"}]}"""),
            ("hours.time_zone", $$"""{"time_zone":"Berlin","open":[{{Office}}]}"""),
            ("hours.closed_dates[0]", $$"""{"open":[{{Office}}],"closed_dates":["2030-02-30"]}"""),
        ];

        foreach (var (field, hours) in cases)
        {
            var problem = await _rest.SendAsync("PATCH", Path, $$"""{"hours":{{hours}} }""", status: 400);
            Assert.Contains($"\"field\":\"{field}\"", problem.ToJsonString());
        }

        Assert.Equal(before, (await _rest.GetAsync(Path)).ToJsonString());
    }

    private static long MsOf(string time) =>
        DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();

    private sealed record Report;

    private sealed class Failing(List<DateTimeOffset> runs, TimeProvider time) : JobHandler<Report>
    {
        public override Task<JobOutcome> HandleAsync(
            Report job, AttemptContext context, CancellationToken cancellationToken)
        {
            runs.Add(time.GetUtcNow());
            throw new IOException("no printer");
        }
    }
}
