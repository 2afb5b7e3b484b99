using System.Globalization;
using System.Text;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Timings and their changes, from the client to the product's own node. The time begins on a Friday, two
/// days before the clocks in Berlin change.</summary>
public sealed class ScheduleChangeTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Start = new(2027, 3, 26, 0, 0, 0, TimeSpan.Zero);
    private static readonly ScheduleSpec Blank = new() { Id = "s", Route = "hook", Meta = "[1.0, 2]" };
    private static readonly ScheduleSpec Full = Blank with
    {
        Cron = "0 0 9 ? * 2-6",
        Dialect = CronDialect.Quartz,
        TimeZone = "W. Europe Standard Time",
        EndAt = Start.AddYears(1),
        Overlap = OverlapPolicy.Skip,
        PauseWithRoute = true,
        Tags = new Dictionary<string, string> { ["customer"] = "7" },
    };

    private TimeMachineTestServer _cluster = null!;

    private SchedulesClient Schedules => _cluster.Client.Schedules("reports");

    private List<string> Sent => [.. _cluster.Deliveries.Select(delivery => delivery.JobId.Split("@2027-")[1]).Order()];

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync(new FakeTimeProvider(Start));
        await _cluster.Client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/hook" });
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(2, CalendarUnit.Weeks, "2027-03-01", "03-29 04-12 04-26 05-10 05-24", "Every 2 weeks on Monday at 09")]
    [InlineData(1, CalendarUnit.Months, "2027-01-31", "03-31 04-30 05-31", "Every month on day 31 (or the last day")]
    public async Task A_calendar_interval_keeps_its_day_and_its_local_time(
        int count, CalendarUnit unit, string anchor, string days, string description)
    {
        var first = DateTime.Parse(anchor, CultureInfo.InvariantCulture).AddHours(9);
        var stored = await Schedules.PutAsync(
            Blank with { Interval = count, Unit = unit, AnchorLocal = first, TimeZone = "Europe/Berlin" });

        await PassAsync(70 * 24);

        Assert.Equal(days.Split(' ').Select(day => day + "T09:00:00"), Sent);
        Assert.All(_cluster.Deliveries, delivery => Assert.Equal(7, delivery.SentAt.UtcDateTime.Hour));
        Assert.StartsWith(description, stored.Description, StringComparison.Ordinal);
        Assert.Equal(stored.Version, (await Schedules.PutAsync(stored)).Version);
    }

    [Fact]
    public async Task The_preview_and_the_put_warn_unless_the_timing_is_clear()
    {
        var drifting = Blank with { Every = TimeSpan.FromDays(14), TimeZone = "Europe/Berlin" };

        Assert.Matches("interval 14 with the unit days", (await Schedules.ExplainAsync(drifting)).Warning);
        Assert.Null((await Schedules.ExplainAsync(drifting with { TimeZone = "Asia/Tokyo" })).Warning);
        Assert.True((await Schedules.ExplainAsync(Full with { Dialect = null })).IsAmbiguous);
        Assert.Matches("February", (await Schedules.PutAsync(Blank with { Cron = "0 9 30 * *" })).Warning);
        Assert.Null((await Schedules.PutAsync(Full)).Warning);
    }

    [Fact]
    public async Task A_patch_changes_only_its_fields_and_the_jobs_have_the_tags()
    {
        await Schedules.PutAsync(Full);

        var patched = await Schedules.PatchAsync("s", new() { Cron = "0 0 10 ? * 6", Reset = ["end_at"] });
        await PassAsync(48);

        var whole = await Schedules.PutAsync(Full with { Cron = "0 0 10 ? * 6", EndAt = null });
        Assert.Equal((patched.Version, "At 10:00 on Friday (Europe/Berlin)"), (whole.Version, patched.Description));
        var job = await _cluster.Client.Jobs("reports").GetAsync(Assert.Single(_cluster.Deliveries).JobId);
        Assert.Equal(Full.Tags, job!.Tags);
    }

    [Fact]
    public async Task Concurrent_patches_all_take_effect_and_another_kind_of_timing_replaces_the_old_one()
    {
        await Schedules.PutAsync(Full);
        SchedulePatch[] patches =
            [new() { Every = TimeSpan.FromHours(1) }, new() { Meta = "null" }, new() { KeepLast = 3 }, new()];

        await Task.WhenAll(patches.Select(patch => Schedules.PatchAsync("s", patch)));

        Assert.True(await Schedules.GetAsync("s") is
        { Cron: null, Dialect: null, Every.TotalHours: 1, Meta: "null", KeepLast: 3, TimeZone: "Europe/Berlin" });
    }

    [Fact]
    public async Task A_repeated_patch_has_no_second_effect_and_a_stale_one_is_refused()
    {
        var options = new ChangeOptions { IdempotencyKey = "k", IfVersion = (await Schedules.PutAsync(Full)).Version };
        await Schedules.PatchAsync("s", new() { Count = 1 }, options);
        await Schedules.PatchAsync("s", new() { Count = 2, KeepLast = 2 });

        var repeated = await Schedules.PatchAsync("s", new() { Count = 1 }, options);

        Assert.Equal(2, repeated.Count);
        Assert.Matches("Idempotency-Key|idempotency", (await RefusalAsync("s", options)).Message);
        Assert.Equal("E004", (await RefusalAsync("s", options with { IdempotencyKey = "other" })).Code);
        Assert.Equal("E070", (await RefusalAsync("missing", null)).Code);

        Task<TimeMachineException> RefusalAsync(string id, ChangeOptions? with) =>
            Assert.ThrowsAsync<TimeMachineException>(() => Schedules.PatchAsync(id, new() { Count = 3 }, with));
    }

    [Theory]
    [InlineData("""{"cron":null}""", "cron is required")]
    [InlineData("""{"route":null}""", "route is required")]
    [InlineData("""{"dialect":"crontab"}""", "dialect does not fit the stored expression")]
    [InlineData("""{"every_ms":1000,"dialect":"aws"}""", "dialect needs cron")]
    [InlineData("""{"cron":"@daily","interval":1}""", "interval must not be given together")]
    [InlineData("""{"unit":"days"}""", "unit needs interval")]
    [InlineData("""{"interval":1}""", "unit must be days")]
    [InlineData("""{"interval":1,"unit":"days","anchor_local":"2027-04-01T09:00Z"}""", "without an offset")]
    [InlineData("""{"start_at":"2030-01-01T00:00:00Z"}""", "end_at must not be before")]
    [InlineData("""{"tags":{"a b":"1"}}""", "tags must have names")]
    [InlineData("""{"zone":"UTC"}""", "zone is not a field of a schedule")]
    public async Task A_patch_that_leaves_no_valid_schedule_is_refused(string body, string cause)
    {
        await Schedules.PutAsync(Full);

        Assert.Contains(cause, await SendAsync(HttpMethod.Patch, body), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_body_of_a_get_can_be_sent_back()
    {
        await Schedules.PutAsync(Full with { Cron = "*/45 * * * *", Dialect = CronDialect.Crontab });
        await PassAsync(2.5);
        var body = await SendAsync(HttpMethod.Get, null);

        Assert.Equal(body, await SendAsync(HttpMethod.Put, body));
        Assert.Equal(body, await SendAsync(HttpMethod.Patch, body));
    }

    [Fact]
    public async Task A_new_zone_runs_no_local_time_twice_even_if_its_job_is_gone()
    {
        await Schedules.PutAsync(Blank with { Cron = "0 10,11 * * *", TimeZone = "Asia/Tokyo", KeepLast = 1 });
        await PassAsync(2.5);

        await Schedules.PatchAsync("s", new() { TimeZone = "Asia/Shanghai" });
        var moved = await Schedules.PatchAsync("s", new() { TimeZone = "Asia/Bangkok" });
        await PassAsync(25);

        Assert.Equal(["03-26T10:00:00", "03-26T11:00:00", "03-27T10:00:00~z2"], Sent);
        Assert.Equal("2027-03-27T10:00:00+07:00", moved.Next[0].Local);
        Assert.Equal(new SkippedTimes("duplicate", 2, Start.AddHours(3), Start.AddHours(4)), await SkippedAsync());
    }

    [Fact]
    public async Task The_hours_of_one_weekday_do_not_run_again_in_a_new_zone()
    {
        await Schedules.PutAsync(Blank with { Cron = "0 * * * FRI", TimeZone = "Asia/Tokyo" });
        await PassAsync(2.5);

        var moved = await Schedules.PatchAsync("s", new() { TimeZone = "Asia/Shanghai" });

        Assert.Equal("2027-03-26T12:00:00+08:00", moved.Next[0].Local);
    }

    [Fact]
    public async Task A_schedule_that_runs_around_the_clock_goes_on_in_a_new_zone()
    {
        await Schedules.PutAsync(Blank with { Cron = "@hourly", TimeZone = "Asia/Tokyo" });
        await PassAsync(2.5);

        await Schedules.PatchAsync("s", new() { TimeZone = "Asia/Bangkok" });
        await PassAsync(2);

        Assert.Equal(4, Sent.Count);
    }

    [Theory]
    [InlineData("0 1 * * *", "0 2 * * *", 1, "")]
    [InlineData("0 1 * * *", "0 1,20 * * *", 0, "03-26T01:00:00")]
    [InlineData("0 1,3 * * *", "0 2,3 * * *", 1, "03-26T03:00:00")]
    [InlineData("* 1-9 * * *", "* 1-10 * * *", 540, "")]
    [InlineData("* 1-9 * * *", "* 1-9,20 * * *", 539, "03-26T09:59:00")]
    public async Task A_new_timing_has_no_times_before_its_update(string old, string next, int skipped, string sent)
    {
        await Schedules.PutAsync(Blank with { Cron = old });
        await Schedules.PauseAsync("s");
        await PassAsync(15);

        await Schedules.PatchAsync("s", new() { Cron = next });
        await Schedules.ResumeAsync("s");
        await PassAsync(1);

        var run = await SkippedAsync();
        Assert.Equal((sent, skipped), (string.Concat(Sent), run?.Count ?? 0));
        Assert.True(run is null or { Reason: "paused", FirstAt.Hour: 1 });
    }

    [Theory]
    [InlineData("0 1,23 * * *", 1, null)]
    [InlineData("1 1 * * *", 0, "updated")]
    public async Task A_delayed_time_gets_its_job_if_the_new_timing_has_it(string next, int sentCount, string? reason)
    {
        await Schedules.PutAsync(Blank with { Cron = "0 1 * * *", Jitter = TimeSpan.FromHours(20) });
        await PassAsync(1.05);

        await Schedules.PatchAsync("s", new() { Cron = next });
        await PassAsync(21);

        Assert.Equal((sentCount, reason), (Sent.Count, (await SkippedAsync())?.Reason));
    }

    [Fact]
    public async Task Jitter_delays_no_job_beyond_the_end_and_loses_none()
    {
        var (end, jitter) = (Start.AddSeconds(6), TimeSpan.FromHours(20));
        await Schedules.PutAsync(Blank with { Every = TimeSpan.FromSeconds(2), EndAt = end, Jitter = jitter });

        await PassAsync(24);

        var jobs = await _cluster.Client.Jobs("reports").ListAsync().ToListAsync();
        Assert.Equal([end, end, end], jobs.Select(job => job.TriggerTime));
        Assert.All(_cluster.Deliveries, delivery => Assert.InRange(delivery.SentAt, end, end.AddSeconds(1)));
    }

    [Theory]
    [InlineData(false, MissedPolicy.None, 12)]
    [InlineData(true, MissedPolicy.None, 0)]
    [InlineData(true, MissedPolicy.Latest, 1)]
    [InlineData(true, MissedPolicy.All, 12)]
    public async Task The_policy_for_missed_times_can_cover_a_paused_route(bool isOn, MissedPolicy policy, int count)
    {
        await Schedules.PutAsync(Blank with { Cron = "* * * * * *", Missed = policy, PauseWithRoute = isOn });
        await _cluster.Client.Routes().PauseAsync("hook");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(12.5));
        var during = await Schedules.GetAsync("s");

        await _cluster.Client.Routes().ResumeAsync("hook");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(3));

        Assert.Equal((ScheduleState.Active, "route"), (during!.State, during.WaitingFor));
        Assert.Equal((count + 3, 12 - count), (Sent.Count, (await SkippedAsync())?.Count ?? 0));
    }

    private Task PassAsync(double hours) => _cluster.AdvanceAsync(TimeSpan.FromHours(hours));

    private async Task<SkippedTimes?> SkippedAsync() => (await Schedules.GetAsync("s"))!.Skipped.SingleOrDefault();

    private async Task<string> SendAsync(HttpMethod method, string? json)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_cluster.Url) };
        using var request = new HttpRequestMessage(method, "/schedule/default/reports/s");
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await http.SendAsync(request);
        return await response.Content.ReadAsStringAsync();
    }
}
