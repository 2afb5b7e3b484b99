using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Schedules from the client through REST to the product's own node, on a clock that the test moves.</summary>
public sealed class ScheduleTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Start = new(2027, 3, 26, 12, 0, 0, TimeSpan.Zero);
    private static readonly ScheduleSpec Hourly = new() { Id = "s", Route = "hook", Meta = "1", Cron = "@hourly" };
    private TimeMachineTestServer _cluster = null!;

    private SchedulesClient Schedules => _cluster.Client.Schedules("reports");

    private List<string> Sent => [.. _cluster.Deliveries.Select(delivery => delivery.JobId.Split('@')[1])];

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync(new FakeTimeProvider(Start));
        await _cluster.Client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/hook" });
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_year_of_daily_jobs_arrives_at_the_times_of_the_preview_and_the_last_ten_are_kept()
    {
        var spec = Hourly with { Cron = "30 2 * * *", TimeZone = "Europe/Berlin", ExcludeDates = [new(2027, 12, 24)] };
        var preview = await Schedules.PreviewAsync(spec, limit: 299);
        await Schedules.PutAsync(spec);

        await _cluster.AdvanceAsync(TimeSpan.FromDays(300));

        Assert.Equal(preview.Select(time => time.At), _cluster.Deliveries.Select(delivery => delivery.SentAt));
        Assert.Equal("2027-03-28T03:00:00+02:00", preview[1].Local);
        Assert.Single(Sent, name => name.StartsWith("2027-10-31", StringComparison.Ordinal));
        Assert.Equal(10, await _cluster.Client.Jobs("reports").ListAsync().CountAsync());
    }

    [Theory]
    [InlineData(MissedPolicy.None, true, 0)]
    [InlineData(MissedPolicy.Latest, true, 1)]
    [InlineData(MissedPolicy.All, true, 5)]
    [InlineData(MissedPolicy.None, false, 0)]
    [InlineData(MissedPolicy.Latest, false, 1)]
    [InlineData(MissedPolicy.All, false, 5)]
    public async Task After_a_day_away_the_policy_decides(MissedPolicy policy, bool isPause, int sentCount)
    {
        await Schedules.PutAsync(Hourly with { Missed = policy, MissedWindow = TimeSpan.FromHours(5) });
        await (isPause ? Schedules.PauseAsync("s") : Task.CompletedTask);

        // The node does not run while the clock jumps.
        _cluster.Time.Advance(TimeSpan.FromHours(24.5));
        await (isPause ? Schedules.ResumeAsync("s") : Task.CompletedTask);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        var skipped = Assert.Single((await Schedules.GetAsync("s"))!.Skipped);
        Assert.Equal((isPause ? "paused" : "outage", 24 - sentCount), (skipped.Reason, skipped.Count));
        Assert.Equal(Enumerable.Range(13 - sentCount, sentCount).Select(h => $"2027-03-27T{h:00}:00:00"), Sent.Order());
    }

    [Theory]
    [InlineData(OverlapPolicy.Allow, new[] { 13, 14, 15 })]
    [InlineData(OverlapPolicy.Skip, new[] { 13 })]
    [InlineData(OverlapPolicy.Wait, new[] { 13, 15 })]
    public async Task While_a_job_is_unfinished_the_policy_decides(OverlapPolicy policy, int[] hours)
    {
        await Schedules.PutAsync(Hourly with { Overlap = policy });
        await _cluster.Client.Routes().PauseAsync("hook");
        await _cluster.AdvanceAsync(TimeSpan.FromHours(3.5));

        await _cluster.Client.Routes().ResumeAsync("hook");
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(hours.Select(hour => $"2027-03-26T{hour}:00:00"), Sent.Order());
        Assert.Equal(3 - hours.Length, (await Schedules.GetAsync("s"))!.SkippedCount);
    }

    [Fact]
    public async Task The_response_to_a_resume_shows_no_time_that_will_be_skipped()
    {
        await Schedules.PutAsync(Hourly);
        await Schedules.PauseAsync("s");
        await _cluster.AdvanceAsync(TimeSpan.FromHours(3.5));

        var resumed = await Schedules.ResumeAsync("s");

        Assert.Equal((2, Start.AddHours(3)), (resumed.SkippedCount, resumed.Next[0].At));
    }

    [Fact]
    public async Task A_change_just_before_a_time_takes_effect_for_it_and_repeats_nothing()
    {
        await Schedules.PutAsync(Hourly);
        await _cluster.AdvanceAsync(TimeSpan.FromHours(1) - TimeSpan.FromMilliseconds(100));
        await Schedules.PutAsync(Hourly with { Meta = "2", Cron = "0,30 * * * *" });
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(30));

        Assert.True(await Schedules.DeleteAsync("s"));
        await _cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal("2", Assert.Single(_cluster.Deliveries).Meta);
        Assert.Null(await Schedules.GetAsync("s"));
    }

    [Fact]
    public async Task A_backfill_repeats_no_time_even_if_its_job_is_gone()
    {
        await Schedules.PutAsync(Hourly with { KeepLast = 1 });
        await _cluster.AdvanceAsync(TimeSpan.FromHours(3.5));

        var first = await Schedules.BackfillAsync("s", Start.AddHours(-2), Start.AddHours(3));
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        var second = await Schedules.BackfillAsync("s", Start.AddHours(-3), Start.AddHours(3));
        await Schedules.RunAsync("s");
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal((new BackfillResult(3, 3), new BackfillResult(1, 6)), (first, second));
        Assert.Equal((8, 8), (Sent.Count, Sent.Distinct().Count()));
    }

    [Theory]
    [InlineData(-2_000, 1, 3)]
    [InlineData(-2_000, 60_000, 3)]
    [InlineData(1_000, 60_000, 0)]
    public async Task A_backfill_from_a_clock_that_is_ahead_creates_only_past_times(int fromMs, int toMs, int count)
    {
        await Schedules.PutAsync(Hourly with { Cron = "* * * * * *" });
        await Schedules.PauseAsync("s");

        var result = await Schedules.BackfillAsync("s", Start.AddMilliseconds(fromMs), Start.AddMilliseconds(toMs));
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal((new BackfillResult(count, 0), count), (result, Sent.Count));
    }

    [Fact]
    public async Task A_backfill_that_ends_more_than_a_minute_ahead_is_refused()
    {
        await Schedules.PutAsync(Hourly);

        var backfill = Schedules.BackfillAsync("s", Start.AddHours(-1), Start.AddMilliseconds(60_001));

        Assert.Equal("E001", await CodeOfAsync(backfill));
    }

    [Fact]
    public async Task An_interval_with_a_count_and_jitter_keeps_its_distance_and_finishes()
    {
        var every = TimeSpan.FromMinutes(90);
        await Schedules.PutAsync(Hourly with { Cron = null, Every = every, Count = 3, Jitter = TimeSpan.FromHours(1) });

        await _cluster.AdvanceAsync(TimeSpan.FromDays(1));

        var delays =
            _cluster.Deliveries.Select((delivery, i) => delivery.SentAt - (Start + (every * (i + 1)))).ToList();
        Assert.InRange(Assert.Single(delays.Distinct()), TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1));
        Assert.Equal((3, ScheduleState.Finished), (delays.Count, (await Schedules.ListAsync().SingleAsync()).State));
    }

    [Fact]
    public async Task The_list_of_a_database_has_the_schedules_of_all_its_collections_and_of_no_other_database()
    {
        foreach (var (database, collection) in ((string, string)[])[("a", "x"), ("a", "y"), ("ab", "z")])
        {
            await _cluster.Client.Routes(database).PutAsync("hook", new RouteSpec { WebhookUrl = "https://a.example" });
            await _cluster.Client.Schedules(collection, database).PutAsync(Hourly);
        }

        using var http = new HttpClient { BaseAddress = new Uri(_cluster.Url) };
        var found = new List<string>();
        for (var query = ""; query is not null;)
        {
            var page = JsonNode.Parse(await http.GetStringAsync($"/schedule/a?limit=1{query}"))!;
            found.AddRange(page["schedules"]!.AsArray().Select(item => $"{item!["collection"]}/{item["id"]}"));
            query = page["cursor"] is { } cursor ? $"&cursor={cursor}" : null;
        }

        Assert.Equal(["x/s", "y/s"], found.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("0 24 * * *", null, "character 3 ('24')", "'0 0 * * *'")]
    [InlineData("0 12 * * ? *", null, "dialect aws", "'0 12 * * *'")]
    [InlineData("*/90 * * * *", null, "character 3", "every_ms")]
    [InlineData("0 9 * * * /usr/bin/backup", null, "11 ('/usr/bin/backup'). Leave out the command", "'0 9 * * *'")]
    [InlineData("0  9 * * 1 php ./report.php", null, "12 ('php'). Leave out the command", "'0 9 * * 1'")]
    [InlineData("@daily cd /srv && make", null, "8 ('cd'). Leave out the command", "'@daily'")]
    [InlineData("0 0 9 * * MON..FRI", null, "character 14", "a range with -")]
    [InlineData("@dayly", null, "macros", "'@daily'")]
    [InlineData("", null, "cron", "five fields")]
    [InlineData("@daily", "new york", "time_zone", "'America/New_York'")]
    public async Task An_error_names_the_place_and_a_correction(string cron, string? zone, string place, string advice)
    {
        var refusal = await Assert.ThrowsAsync<TimeMachineException>(
            () => Schedules.PutAsync(Hourly with { Cron = cron, TimeZone = zone }));

        Assert.Equal("E001", refusal.Code);
        Assert.Contains(place, refusal.Message, StringComparison.Ordinal);
        Assert.Contains(advice, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stale_versions_reserved_ids_and_schedules_without_a_future_are_refused()
    {
        var created = await Schedules.PutAsync(Hourly);
        Assert.Equal(created.Version, (await Schedules.PutAsync(created)).Version);
        await Schedules.PauseAsync("s");
        var job = new JobSpec { Id = created.Next[0].JobId, Route = "hook", Meta = "1", Delay = TimeSpan.Zero };

        Assert.Equal("E004", await CodeOfAsync(Schedules.PutAsync(Hourly, new() { IfVersion = created.Version })));
        Assert.Equal("E001", await CodeOfAsync(_cluster.Client.Jobs("reports").CreateAsync(job)));
        Assert.Equal("E001", await CodeOfAsync(Schedules.PutAsync(Hourly with { Id = "{a}" })));
        Assert.Equal("E001", await CodeOfAsync(Schedules.PutAsync(Hourly with { Id = "a", EndAt = Start })));
        Assert.Equal("E010", await CodeOfAsync(Schedules.PutAsync(Hourly with { Route = "none" })));
        Assert.Equal("E001", await CodeOfAsync(Schedules.BackfillAsync("s", Start.AddYears(-1), Start)));
        Assert.Equal(
            "E012", await CodeOfAsync(_cluster.Client.SendAsync(new(HttpMethod.Delete, "/route/default/hook"))));
    }

    [Fact]
    public async Task Dead_jobs_outlive_the_limit_of_kept_jobs()
    {
        _cluster.RespondWith(HttpStatusCode.Gone);
        await Schedules.PutAsync(Hourly with { KeepLast = 1 });

        await _cluster.AdvanceAsync(TimeSpan.FromHours(3.5));

        Assert.Equal(3, await _cluster.Client.Jobs("reports").ListAsync(new() { State = JobState.Dead }).CountAsync());
    }

    private static async Task<string?> CodeOfAsync(Task call) =>
        (await Assert.ThrowsAsync<TimeMachineException>(() => call)).Code;
}
