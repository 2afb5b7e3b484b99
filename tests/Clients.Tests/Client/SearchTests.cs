using static TimeMachine.Clients.Tests.Client.ScriptedNodes;

namespace TimeMachine.Clients.Tests.Client;

public sealed class SearchTests
{
    [Fact]
    public async Task The_jobs_of_a_customer_are_found_and_cancelled_by_a_tag_with_a_comma()
    {
        await using var app = await StartAsync();
        var (jobs, tomorrow) = (app.Jobs, app.Cluster.Time.GetUtcNow().AddDays(1));
        await jobs.ScheduleManyAsync(Enumerable.Repeat(new NewJob<Reminder>(new("Doe, Jane"), tomorrow), 1_100));
        await jobs.ScheduleAsync(new Reminder("Doe"), tomorrow);
        await jobs.ScheduleAsync(new PaymentTimeout(1), tomorrow);

        Assert.Equal(0, (await jobs.CancelAllAsync<PaymentTimeout>("customer", "Doe")).Changed);

        var outcome = await jobs.SetAsync(new Reminder("Doe, Jane"), after: TimeSpan.FromHours(1), id: "cart-7");
        var found = await jobs.SearchAsync<Reminder>(JobSearch.ByTag("customer", "Doe, Jane")).ToListAsync();
        var operation = await jobs.CancelAllAsync("customer", "Doe, Jane");

        Assert.Equal((SetOutcome.Created, 1_101, "Doe, Jane"), (outcome, found.Count, found[0].Data!.Customer));
        Assert.Equal((BulkState.Done, 1_101L), (operation.State, operation.Changed));
        Assert.Equal(1, (await jobs.CountAsync<Reminder>()).States[JobState.Scheduled]);
    }

    [Fact]
    public void A_job_type_gives_an_outbox_tags_that_a_client_can_send_later()
    {
        using var services = new ServiceCollection().AddTimeMachine(_ => { })
            .AddJob<string>("names", "shop", tags: name => new() { ["name"] = name }).Services.BuildServiceProvider();

        Assert.Equal("a,b\n", services.GetRequiredService<JobTypes>().Of<string>().SpecOf("a,b\n").Tags!["name"]);
    }

    [Theory]
    [InlineData("a,b", "a%2Cb")]
    [InlineData("a\n", "a%0A")]
    [InlineData("a\u0085", "a%C2%85")]
    public async Task A_tag_that_looks_encoded_is_refused_because_it_would_be_another_one(string tag, string encoded)
    {
        await using var app = await StartAsync();
        var (jobs, tomorrow) = (app.Jobs, app.Cluster.Time.GetUtcNow().AddDays(1));
        await jobs.ScheduleAsync(new Reminder(tag), tomorrow);

        await Assert.ThrowsAsync<ArgumentException>(() => jobs.ScheduleAsync(new Reminder(encoded), tomorrow));
        await Assert.ThrowsAsync<ArgumentException>(() => jobs.CancelAllAsync("customer", encoded));
        await Assert.ThrowsAsync<ArgumentException>(() => jobs.CancelAllAsync("customer", "a\uD800"));

        Assert.Equal(1, (await jobs.CancelAllAsync("customer", tag)).Changed);
    }

    [Fact]
    public async Task The_tags_of_a_job_that_was_read_can_be_given_to_another_job_and_to_a_search()
    {
        await using var app = await StartAsync();
        var (jobs, tomorrow) = (app.Jobs, app.Cluster.Time.GetUtcNow().AddDays(1));
        await jobs.ScheduleAsync(new Reminder("Doe, Jane 5%20"), tomorrow);
        var tags = (await app.Cluster.Client.SearchAsync(new()).SingleAsync()).Tags;

        await jobs.ScheduleAsync(new PaymentTimeout(1), new NewJobOptions { At = tomorrow, Tags = tags });

        Assert.Equal(2, await app.Cluster.Client.SearchAsync(new() { Tags = tags }).CountAsync());
        Assert.IsType<Dictionary<string, string>>(tags);

        var ofGrain = new TimeMachine.Orleans.GrainJobAttempt("a", "b", 1, tomorrow) { Tags = tags! }.Tags;
        Assert.Equal(2, await app.Cluster.Client.SearchAsync(new() { Tags = ofGrain }).CountAsync());
    }

    [Fact]
    public async Task Each_schedule_gets_the_tags_of_its_type()
    {
        await using var app = await StartAsync();
        var daily = new Recurrence { Cron = "@daily", Tags = new Dictionary<string, string> { ["plan"] = "gold" } };

        var repeated = await app.Jobs.RepeatAsync(new Reminder("Bob"), daily, "daily");
        var declared = await app.Jobs.SchedulesOf<Reminder>().GetAsync("weekly");

        Assert.Equal(("gold", "Bob"), (repeated.Tags!["plan"], repeated.Tags["customer"]));
        Assert.Equal("Ada", declared!.Tags!["customer"]);
    }

    [Fact]
    public async Task A_kept_job_shows_its_trace_and_is_replayed_with_another_webhook_id()
    {
        const string TraceId = "0123456789abcdef0123456789abcdef";
        await using var app = await StartAsync();
        app.Cluster.RespondWith(HttpStatusCode.OK);
        await app.Cluster.Client.Routes().PatchAsync("shop", RouteSpec.Unchanged with { KeepDelivered = true });
        await app.Cluster.Client.Jobs("timeouts").CreateAsync(
            new JobSpec { Id = "a", Route = "shop", Meta = """{"order":7}""", Delay = TimeSpan.Zero },
            new ChangeOptions { TraceParent = $"00-{TraceId}-0123456789abcdef-01" });
        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        var (data, kept) = (await app.Jobs.GetAsync<PaymentTimeout>("a"))!;

        await app.Jobs.ReplayAsync<PaymentTimeout>("a");

        Assert.Equal((7, TraceId), (data!.Order, Assert.Single(kept.Attempts!).TraceId));
        Assert.NotEqual(kept.WebhookId, (await app.Jobs.GetAsync<PaymentTimeout>("a"))!.Details.WebhookId);
    }

    [Fact]
    public async Task Dead_jobs_are_counted_found_and_redriven_by_reason()
    {
        await using var app = await StartAsync();
        var client = app.Cluster.Client;
        await client.Routes().PatchAsync("shop", RouteSpec.Unchanged with { AttemptsMax = 1 });
        foreach (var status in (HttpStatusCode[])[HttpStatusCode.Gone, HttpStatusCode.NotFound, HttpStatusCode.Gone])
        {
            app.Cluster.RespondWith(status);
            await app.Jobs.ScheduleAsync(new PaymentTimeout(1), app.Cluster.Time.GetUtcNow());
            await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        }

        var gone = new JobSearch { Reason = "status 410" };
        var counts = await client.CountByReasonAsync();
        var foundCount = await client.SearchAsync(gone).CountAsync();
        var operation = await client.Operations().RunAsync(new(BulkAction.Redrive, gone), CancellationToken.None);

        Assert.Equal([("status 410", 2L), ("status 404", 1L)], counts.Reasons.Select(one => (one.Reason, one.Total)));
        Assert.Equal((true, 2, 2L), (counts.IsExact, foundCount, operation.Changed));
    }

    [Fact]
    public async Task Events_refuse_a_window_of_times()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        var events = cluster.Client.EventsAsync(new() { DueTo = cluster.Time.GetUtcNow() });

        var failure = await Assert.ThrowsAsync<TimeMachineException>(
            () => events.FirstAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(5)));

        Assert.Equal("E001", failure.Code);
    }

    [Fact]
    public async Task Events_report_a_gap_and_no_cursor_skips_an_event()
    {
        const string Job = """{"collection":"c","id":"a","route":"r","state":"dead","version":1,"at":1}""";
        using var nodes = new ScriptedNodes(
            Responds(200, """{"events":[],"gap":true,"more":false,"cursor":"1"}"""),
            Responds(200, $$"""{"events":[{{Job}},{{Job}}],"gap":false,"more":false,"cursor":"2"}"""));
        using var client = nodes.Connect();

        var events = await client.EventsAsync(cursor: "0").Take(3).ToListAsync();

        Assert.Equal([(null, "1"), ("a", "1"), ("a", "2")], events.Select(change => (change.Job?.Id, change.Cursor)));
        Assert.Equal(["?cursor=0", "?cursor=1"], nodes.Seen.Select(request => request.Url.Query));
    }

    [Fact]
    public async Task A_cancel_by_tag_whose_progress_cannot_be_read_may_have_taken_effect()
    {
        using var nodes = new ScriptedNodes(
            Responds(201, """{"id":"a","action":"cancel","state":"running"}"""), IsDown);
        using var client = nodes.Connect();

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => client.CancelAllAsync("customer", "7"));

        Assert.True(failure.Error.MayHaveTakenEffect);
    }

    [Fact]
    public async Task A_direct_cancel_by_tag_takes_one_request()
    {
        using var nodes = new ScriptedNodes(Responds(200, """{"action":"cancel","state":"done","changed":5}"""));
        using var client = nodes.Connect();

        Assert.Equal(5, (await client.CancelAllAsync("customer", "7")).Changed);

        Assert.Equal("true", Assert.Single(nodes.Seen).Headers.GetValueOrDefault("Time-Machine-Direct"));
    }

    [Fact]
    public async Task The_repeat_of_a_cancel_by_tag_with_an_unknown_outcome_is_not_direct()
    {
        using var nodes = new ScriptedNodes(
            Refuses(503, "E017"),
            Responds(201, """{"id":"a","action":"cancel","state":"done"}"""));
        using var client = nodes.Connect();

        await client.CancelAllAsync("customer", "7");

        Assert.Equal(
            ["true", "repeat"], nodes.Seen.Select(request => request.Headers.GetValueOrDefault("Time-Machine-Direct")));
    }

    [Fact]
    public async Task The_pages_of_a_list_begin_short_and_grow()
    {
        var more = Responds(200, """{"jobs":[],"cursor":"c"}""");
        using var nodes = new ScriptedNodes(more, more, more, Responds(200, """{"jobs":[],"cursor":null}"""));
        using var client = nodes.Connect();

        Assert.Empty(await client.SearchAsync().ToListAsync());

        Assert.Equal(
            ["?limit=50", "?limit=250&cursor=c", "?limit=1000&cursor=c", "?limit=1000&cursor=c"],
            nodes.Seen.Select(request => request.Url.Query));
    }

    [Fact]
    public async Task A_cancel_by_tag_fails_if_its_operation_is_stopped()
    {
        using var nodes = new ScriptedNodes(Responds(200, """{"id":"a","action":"cancel","state":"stopped"}"""));
        using var client = nodes.Connect();

        var error = (await Assert.ThrowsAsync<TimeMachineException>(() => client.CancelAllAsync("a", "7"))).Error;

        Assert.Equal(("a", true, false), (error.Details!.Operation, error.MayHaveTakenEffect, error.IsTransient));
    }

    private static Task<TestApplication> StartAsync() => TestApplication.StartAsync(builder => builder
        .AddRoute("shop", "https://shop.example/hook")
        .AddJob<Reminder>("reminders", route: "shop", tags: job => new() { ["customer"] = job.Customer })
        .AddSchedule(new Reminder("Ada"), cron: "0 9 * * MON", id: "weekly")
        .AddJob<PaymentTimeout>("timeouts", route: "shop"));

    private sealed record Reminder(string Customer);
}
