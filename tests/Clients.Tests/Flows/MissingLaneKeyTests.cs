using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Flows;

/// <summary>A call by id does not report a job as missing because the key of its lane was left out.</summary>
public sealed class MissingLaneKeyTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly JobSpec Plain = new() { Id = "march", Route = "hook", Meta = "{}", Delay = Hour };

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Each_call_without_the_key_throws_and_changes_nothing(bool declaresLane, bool sharesLanes)
    {
        await using var app = await TestApplication.StartAsync(builder =>
        {
            builder.AddJob<Invoice>("invoices", "hook");
            _ = declaresLane ? builder.AddLane<Invoice>(job => job.Customer) : builder;
            _ = sharesLanes ? builder.ShareLanes<Invoice>("customers") : builder;
        });
        var jobs = app.Jobs;
        var options = new NewJobOptions { Id = "march", After = Hour, Lane = declaresLane ? null : "ada" };
        var created = await jobs.ScheduleAsync(new Invoice("ada"), options);
        Func<string, Task>[] calls =
        [
            id => jobs.GetAsync<Invoice>(id), id => jobs.CancelAsync<Invoice>(id),
            id => jobs.MoveAsync<Invoice>(id, Hour), id => jobs.MoveAsync<Invoice>(id, created.TriggerTime),
            id => jobs.RunAsync<Invoice>(id), id => jobs.RedriveAsync<Invoice>(id),
            id => jobs.ReplayAsync<Invoice>(id), id => jobs.GiveUpAsync<Invoice>(id),
        ];

        foreach (var call in calls)
        {
            await AssertNeedsKeyAsync(() => call("march"));
            Assert.IsNotType<ArgumentException>(await Record.ExceptionAsync(() => call("april")));
        }

        var job = (await jobs.GetAsync<Invoice>("ada", "march"))!.Details;
        Assert.Equal((created.Version, JobState.Scheduled), (job.Version, job.State));
    }

    [Fact]
    public async Task An_instance_that_has_only_declared_the_lane_notices_the_job_of_another_one()
    {
        await using var app = await StartAsync();
        using var other = new TimeMachineClient(new() { Urls = { app.Cluster.Url } });
        await other.Jobs("invoices").CreateAsync(Plain with { Lane = "ada" });
        await other.Jobs("bills").CreateAsync(Plain with { Id = "april", Lane = "ada" });

        await AssertNeedsKeyAsync(() => app.Jobs.CancelAsync<Invoice>("march"));
        await AssertNeedsKeyAsync(() => app.Jobs.CancelAsync<Invoice>("april"));
    }

    [Fact]
    public async Task A_job_for_which_the_function_returns_no_lane_is_found_by_its_id()
    {
        await using var app = await StartAsync();
        await app.Jobs.ScheduleAsync(new Invoice(null), Hour, "march");

        Assert.Equal("march", (await app.Jobs.MoveAsync<Invoice>("march", Hour)).Id);
        Assert.Equal(CancelOutcome.Won, await app.Jobs.CancelAsync<Invoice>("march"));
        Assert.Equal(CancelOutcome.AlreadyCancelled, await app.Jobs.CancelAsync<Invoice>("march"));
        Assert.Equal(CancelOutcome.NotFound, await app.Jobs.CancelAsync<Invoice>("april"));
        Assert.Null(await app.Jobs.GetAsync<Invoice>("april"));
    }

    [Fact]
    public async Task A_job_from_before_the_lane_stays_reachable_and_does_not_hide_the_newer_one_once_it_is_finished()
    {
        await using var app = await StartAsync();
        await app.Cluster.Client.Jobs("invoices").CreateAsync(Plain);
        await app.Jobs.ScheduleAsync(new Invoice("ada"), Hour, "march");

        Assert.Equal(CancelOutcome.Won, await app.Jobs.CancelAsync<Invoice>("march"));
        Assert.Equal(JobState.Cancelled, (await app.Jobs.GetAsync<Invoice>("march"))!.Details.State);
        await AssertNeedsKeyAsync(() => app.Jobs.CancelAsync<Invoice>("march"));
    }

    [Fact]
    public async Task The_run_of_a_schedule_is_found_by_its_id()
    {
        await using var app = await StartAsync();
        await app.Jobs.RepeatAsync(new Invoice("ada"), new Recurrence { Cron = "0 9 1 1 *" }, "ada");
        var run = await app.Jobs.SchedulesOf<Invoice>().RunAsync("ada");

        Assert.NotNull(await app.Jobs.GetAsync<Invoice>(run.Id));
        Assert.Equal(CancelOutcome.NotFound, await app.Jobs.CancelAsync<Invoice>("{ada}@none"));
    }

    [Fact]
    public async Task The_untyped_client_throws_in_a_collection_in_which_it_has_used_a_lane()
    {
        await using var app = await StartAsync();
        var jobs = app.Cluster.Client.Jobs("raw");
        await jobs.CreateManyAsync([Plain with { Lane = "ada" }]);

        await AssertNeedsKeyAsync(() => jobs.GetAsync("march"));
        await AssertNeedsKeyAsync(() => jobs.CancelAsync("march"));
        await AssertNeedsKeyAsync(() => jobs.RunAsync("march"));
        Assert.Equal(CancelOutcome.NotFound, await jobs.ByFullId.CancelAsync("march"));
    }

    [Theory]
    [InlineData(403, """{"error":"No.","code":"E025"}""")]
    [InlineData(200, """{"total":0,"states":{},"exact":false}""")]
    public async Task A_miss_throws_if_the_lanes_cannot_be_searched(int status, string body)
    {
        using var nodes = new ScriptedNodes(
            ScriptedNodes.Responds(201, ScriptedNodes.Change),
            ScriptedNodes.Refuses(404, "E002"),
            ScriptedNodes.Responds(status, body));
        using var client = nodes.Connect();
        await client.Jobs("c").CreateAsync(Plain with { Lane = "ada" });

        await AssertNeedsKeyAsync(() => client.Jobs("c").CancelAsync("march"));
    }

    [Fact]
    public async Task A_lane_that_another_process_has_given_is_noticed_too()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJob<Invoice>("invoices", "hook"));
        await app.Cluster.Client.Jobs("invoices").CreateAsync(Plain with { Lane = "ada" });

        await AssertNeedsKeyAsync(() => app.Jobs.CancelAsync<Invoice>("march"));
        await AssertNeedsKeyAsync(() => app.Jobs.GetAsync<Invoice>("march"));
    }

    [Theory]
    [InlineData(403, """{"error":"No.","code":"E025"}""")]
    [InlineData(200, """{"total":0,"states":{},"exact":true}""")]
    public async Task Misses_in_a_collection_without_known_lanes_share_one_search(int status, string body)
    {
        var miss = ScriptedNodes.Refuses(404, "E002");
        using var nodes = new ScriptedNodes(miss, ScriptedNodes.Responds(status, body), miss);
        using var client = nodes.Connect();

        Assert.Equal(CancelOutcome.NotFound, await client.Jobs("c").CancelAsync("march"));
        Assert.Equal(CancelOutcome.NotFound, await client.Jobs("c").CancelAsync("april"));
        Assert.Equal(3, nodes.Seen.Count);
    }

    private static async Task AssertNeedsKeyAsync(Func<Task> call) => Assert.Contains(
        "Pass the lane's key", (await Assert.ThrowsAsync<ArgumentException>(call)).Message, StringComparison.Ordinal);

    private static Task<TestApplication> StartAsync() => TestApplication.StartAsync(builder => builder
        .AddJob<Invoice>("invoices", "hook").AddLane<Invoice>(job => job.Customer)
        .AddFormerCollection<Invoice>("bills"));

    private sealed record Invoice(string? Customer);
}
