using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Jobs that another version of an application has stored.</summary>
public sealed class StoredDataTests
{
    [Theory]
    [InlineData("""{"order":42}""", false)]
    [InlineData("""{"order":42}""", true)]
    [InlineData("""{"Order":42}""", false)]
    public async Task The_overload_for_Native_AOT_reads_what_either_overload_wrote(string meta, bool isWebhook)
    {
        var (arrived, _) = await DeliverAsync<PaymentTimeout>(
            meta, isWebhook, builder => builder.AddJob("jobs", "work", ShopJson.Default.PaymentTimeout));

        Assert.Equal(new PaymentTimeout(42), arrived);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_renamed_member_fails_the_attempt_and_keeps_the_data(bool isWebhook)
    {
        var (arrived, job) = await DeliverAsync<Renamed>("""{"order":42}""", isWebhook);

        Assert.Null(arrived);
        Assert.Equal((JobState.Retrying, """{"order":42}"""), (job.State, job.Meta));
        Assert.Contains("lacks 'orderId' of Renamed, and has the unknown member 'order'", job.Attempts![0].Message);
    }

    [Theory]
    [InlineData("""{"order":42,"count":0}""", 0)]
    [InlineData("""{"order":42,"count":2,"note":null,"priority":5,"removed":true}""", 2)]
    [InlineData("""{"order":42,"count":0,"$schema":"x","empty":null}""", 0)]
    public async Task An_optional_member_may_be_added_and_any_member_removed(string meta, int count)
    {
        var (arrived, _) = await DeliverAsync<Grown>(meta);

        Assert.Equal(new Grown(42, count, Note: null), arrived);
    }

    [Theory]
    [InlineData("""{"order":42,"coupon":3}""")]
    [InlineData("""{"Order":42,"Coupon":3}""")]
    [InlineData("""{"order":1,"orderId":42,"cents":0}""")]
    public async Task A_type_names_its_former_and_its_removed_members(string meta)
    {
        var (arrived, _) = await DeliverAsync<Dictionary<string, Refund[]>>($$"""{"a":[{{meta}}]}""");

        Assert.Equal([new Refund(42, Cents: 0)], ((Dictionary<string, Refund[]>)arrived!)["a"]);
    }

    [Fact]
    public async Task A_derived_type_names_its_former_discriminator()
    {
        var (arrived, _) = await DeliverAsync<Post>("""{"$type":"mail","weightGrams":20}""");

        Assert.Equal(new Letter(20), arrived);
    }

    [Fact]
    public async Task A_renamed_member_with_another_type_fails_the_attempt_too()
    {
        var (arrived, job) = await DeliverAsync<Grown>("""{"order":42,"source":"the shop"}""");

        Assert.Null(arrived);
        Assert.Equal(JobState.Retrying, job.State);
    }

    [Fact]
    public async Task The_jobs_of_a_former_collection_are_found_and_run()
    {
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<Refund>("refunds", route: "work").AddFormerCollection<Refund>("paybacks")
            .AddHandler<Refund, InboxHandler<Refund>>().AddWorker("work").Services.AddSingleton(inbox));
        var old = new JobSpec { Id = "a", Route = "work", Meta = """{"order":42}""", Delay = TimeSpan.FromDays(1) };
        await app.Cluster.Client.Jobs("paybacks").CreateManyAsync([old, old with { Id = "b" }]);

        Assert.Equal(2, await app.Jobs.ListAsync<Refund>().CountAsync());
        Assert.Equal(42, (await app.Jobs.GetAsync<Refund>("a"))!.Data!.OrderId);
        Assert.Equal(CancelOutcome.Won, await app.Jobs.CancelAsync<Refund>("b"));
        await Assert.ThrowsAsync<TimeMachineException>(
            () => app.Jobs.ScheduleAsync(new Refund(1, 1), TimeSpan.Zero, "a"));
        await app.Jobs.MoveAsync<Refund>("a", TimeSpan.Zero);
        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal([new Refund(42, 0)], inbox);
    }

    [Fact]
    public async Task A_job_that_does_not_fit_is_listed_but_not_read_by_its_id()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJob<Renamed>("jobs", "work"));
        await app.Cluster.Client.Routes().PutAsync("later", RouteSpec.ForWorkers);
        var old = new JobSpec { Id = "a", Route = "later", Meta = """{"order":42}""", Delay = TimeSpan.FromDays(1) };

        await app.Cluster.Client.Jobs("jobs").CreateAsync(old);

        await Assert.ThrowsAsync<System.Text.Json.JsonException>(() => app.Jobs.GetAsync<Renamed>("a"));
        Assert.Equal(1, await app.Jobs.ListAsync<Renamed>().CountAsync());
    }

    [Fact]
    public async Task A_job_with_an_unknown_enum_value_is_listed_without_its_data()
    {
        await using var app = await TestApplication.StartAsync(builder =>
            builder.AddJob<Settable<DayOfWeek>>("jobs", "work").AddRoute("work", RouteSpec.ForWorkers));
        var newer = new JobSpec { Route = "work", Meta = """{"value":"Holiday"}""", Delay = TimeSpan.FromDays(1) };

        await app.Cluster.Client.Jobs("jobs").CreateAsync(newer);

        Assert.Null(Assert.Single(await app.Jobs.ListAsync<Settable<DayOfWeek>>().ToListAsync()).Data);
    }

    [Fact]
    public void A_former_collection_belongs_to_one_type()
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { }).AddJob<Refund>("a", "work");
        builder.AddFormerCollection<Refund>("b");

        Assert.Throws<ArgumentException>(() => builder.AddJob<Grown>("b", "work"));
        Assert.Throws<ArgumentException>(() => builder.AddFormerCollection<Refund>("a"));
    }

    private static async Task<(object? Arrived, Job Job)> DeliverAsync<T>(
        string meta, bool isWebhook = false, Func<TimeMachineBuilder, TimeMachineBuilder>? register = null)
    {
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder =>
        {
            register ??= static plain => plain.AddJob<T>("jobs", "work");
            register(builder).AddHandler<T, InboxHandler<T>>().Services.AddSingleton(inbox);
            _ = isWebhook
                ? builder.AddRoute("work", new RouteSpec { WebhookUrl = "http://localhost/hook", KeepResponses = true })
                : builder.AddWorker("work");
        });
        var jobs = app.Cluster.Client.Jobs("jobs");
        await jobs.CreateAsync(new JobSpec { Id = "a", Route = "work", Meta = meta, Delay = TimeSpan.Zero });

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        return (inbox.SingleOrDefault(), (await jobs.GetAsync("a"))!);
    }

    [RemovedMember("Coupon")]
    private sealed record Refund([FormerName("Order")] int OrderId, int Cents = 0);

    private sealed record Renamed(int OrderId);

    private sealed record Grown(int Order, int Count, string? Note, int Priority = 5);
}
