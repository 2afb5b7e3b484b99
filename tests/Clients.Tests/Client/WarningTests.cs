using static TimeMachine.Clients.Tests.Client.ScriptedNodes;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>Each distinct warning is logged once, whichever request it comes from.</summary>
public sealed class WarningTests : IDisposable
{
    private const string Warned = """
        "id":"a","version":1,"state":"scheduled","trigger_time":1,"created":true,"warning":"Look."
        """;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly JobSpec Job = new() { Id = "a", Route = "r", Meta = "1", Lane = "k" };
    private readonly LogLines _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Each_change_of_a_job_returns_and_logs_its_warning()
    {
        Func<JobsClient, Task<JobChange>>[] changes =
        [
            jobs => jobs.CreateAsync(Job), jobs => jobs.PutAsync(Job), jobs => jobs.DebounceAsync(Job),
            jobs => jobs.MoveAsync("a", Day), jobs => jobs.RunAsync("a"), jobs => jobs.RedriveAsync("a"),
        ];
        using var nodes = new ScriptedNodes(Responds(200, $"{{{Warned}}}"));

        foreach (var change in changes)
        {
            _log.Clear();
            using var client = Connect(nodes);
            await change(client.Jobs("c"));

            Assert.Equal("Look.", (await change(client.Jobs("c"))).Warning);
            Assert.Matches("^/job/default/c.*: Look.$", Assert.Single(_log));
        }
    }

    [Fact]
    public async Task A_batch_logs_the_warnings_of_its_jobs_although_another_job_is_refused()
    {
        const string Refused = """{"status":400,"code":"E001","error":"No."}""";
        using var nodes = new ScriptedNodes(Responds(
            200, $$"""{"results":[{"status":201,{{Warned}}},{{Refused}},{"status":201,{{Warned}}}]}"""));
        using var client = Connect(nodes);

        var failure = await Assert.ThrowsAsync<JobBatchException>(
            () => client.Jobs("c").CreateManyAsync([Job, Job, Job]));

        Assert.Equal(["Look.", null, "Look."], failure.Results.Select(result => result.Job?.Warning));
        Assert.EndsWith("Look.", Assert.Single(_log), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bulk_operation_logs_a_warning_that_appears_while_it_runs()
    {
        using var nodes = new ScriptedNodes(
            Responds(200, """{"id":"a","action":"run","state":"done","warning":"Look."}"""));
        using var client = Connect(nodes);

        Assert.Equal("Look.", (await client.Operations().WaitAsync("a")).Warning);
        Assert.Single(_log);
    }

    [Fact]
    public async Task A_write_of_a_job_keeps_the_limits_of_its_lane_and_names_none()
    {
        using var nodes = new ScriptedNodes(Responds(200, Change));
        using var client = Connect(nodes);

        await client.Jobs("c").PutAsync(Job);

        Assert.Contains("""lane":{"key":"k"}""", nodes.Seen[0].Body, StringComparison.Ordinal);
    }

    [Fact]
    public void The_remembered_texts_are_bounded_and_a_new_one_is_still_logged()
    {
        var warnings = new WarningLog(_log);

        foreach (var number in Enumerable.Range(0, WarningLog.TextsMax).Concat([0, WarningLog.TextsMax, 0]))
        {
            warnings.Note("subject", $"{number}");
        }

        Assert.Equal([$"subject: {WarningLog.TextsMax}", "subject: 0"], _log.Skip(WarningLog.TextsMax));
    }

    [Fact]
    public async Task Declared_routes_and_schedules_log_their_warnings_in_the_application()
    {
        await using var app = await TestApplication.StartAsync(builder => _log.AddTo(builder
            .AddRoute("work", RouteSpec.ForWorkers with { OnDead = "missing" }).AddJob<string>("notes", "work")
            .AddSchedule("note", new Recurrence { Cron = "@daily", TimeZone = "EST" }, "daily")));

        Assert.Collection(
            _log,
            line => Assert.Matches("^The route 'work': .*on_dead", line),
            line => Assert.Matches("^The schedule 'daily' of the collection 'notes': .*EST", line));
    }

    [Fact]
    public async Task A_cancel_by_tag_warns_of_a_schedule_that_has_the_tag()
    {
        await using var app = await StartWithTagsAsync();
        await app.Jobs.RepeatAsync("Doe, Jane", new() { Every = Day }, "daily");

        Assert.Null((await app.Jobs.CancelAllAsync("customer", "bob")).Warning);
        Assert.Empty(_log);
        Assert.NotNull((await app.Jobs.CancelAllAsync("customer", "Doe, Jane")).Warning);
        Assert.NotNull((await app.Jobs.CancelAllAsync<string>("customer", "Doe, Jane")).Warning);
        Assert.Matches("'notes' continues to create jobs.*Delete the schedule", Assert.Single(_log));
    }

    [Fact]
    public async Task A_cancel_by_tag_follows_the_changes_of_more_than_a_page_of_schedules()
    {
        await using var app = await StartWithTagsAsync();
        await Task.WhenAll(
            Enumerable.Range(0, 1_100).Select(i => app.Jobs.RepeatAsync($"{i}", new() { Every = Day }, $"{i}")));
        Assert.Null((await app.Jobs.CancelAllAsync("customer", "bob")).Warning);
        Assert.NotNull((await app.Jobs.CancelAllAsync("customer", "999")).Warning);

        await app.Jobs.RepeatAsync("bob", new() { Every = Day }, "999");

        Assert.NotNull((await app.Jobs.CancelAllAsync("customer", "bob")).Warning);
        Assert.Null((await app.Jobs.CancelAllAsync("customer", "999")).Warning);
    }

    [Theory]
    [InlineData("ada", 8)]
    [InlineData("", 1)]
    public async Task A_schedule_that_cannot_have_the_tags_of_its_type_is_refused(string customer, int tagCount)
    {
        await using var app = await StartWithTagsAsync();
        var tags = Enumerable.Range(0, tagCount).ToDictionary(number => $"t{number}", _ => "1");

        var refusal = await Assert.ThrowsAsync<TimeMachineException>(
            () => app.Jobs.RepeatAsync(customer, new() { Every = Day, Tags = tags }, "daily"));

        Assert.StartsWith("tags", refusal.Error.Details!.Field, StringComparison.Ordinal);
    }

    [Fact]
    public void A_delay_beyond_a_day_is_refused_and_not_shortened()
    {
        Assert.Equal(Day, JobOutcome.Postpone(Day).Delay);
        Assert.Throws<ArgumentOutOfRangeException>(() => JobOutcome.Postpone(7 * Day));
        Assert.Throws<ArgumentOutOfRangeException>(() => JobOutcome.RetryAfter(7 * Day));
    }

    private Task<TestApplication> StartWithTagsAsync() => TestApplication.StartAsync(
        builder => _log.AddTo(builder.AddJob<string>("notes", "hook", name => new() { ["customer"] = name })));

    private TimeMachineClient Connect(ScriptedNodes nodes) =>
        new(new TimeMachineOptions { Urls = { "http://a" }, Handler = nodes, Logger = _log });
}
