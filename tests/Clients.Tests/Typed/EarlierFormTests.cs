using System.Text.Json;
using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>A job whose enums were stored as numbers is the same job as one with their names.</summary>
public sealed class EarlierFormTests
{
    private const string Hourly = "0 * * * *";

    private static readonly Errand Job = new(DayOfWeek.Friday, "Grüße + 😀", DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repeated_create_matches_the_other_form(bool startsWithNumbers)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var inbox = new Inbox();
        var at = server.Time.GetUtcNow().AddHours(1);
        await using var older = await DeployAsync(server, inbox, writesNumbers: startsWithNumbers);
        await older.GetRequiredService<IJobScheduler>().ScheduleAsync(Job, at, "a");
        var stored = (await server.Client.Jobs("errand").GetAsync("a"))!.Meta;
        await using var newer = await DeployAsync(server, inbox, writesNumbers: !startsWithNumbers);
        var jobs = newer.GetRequiredService<IJobScheduler>();

        Assert.False((await jobs.ScheduleAsync(Job, at, "a")).IsCreated);
        Assert.False((await jobs.ScheduleManyAsync<Errand>([new(Job, at, "a")]))[0].IsCreated);
        await Assert.ThrowsAsync<TimeMachineException>(() => jobs.ScheduleAsync(Job with { Day = 0 }, at, "a"));
        await server.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.False(await jobs.ScheduleOnceAsync(Job, new NewJobOptions { Id = "a", At = at }));
        Assert.Equal([Job], inbox);
        Assert.Equal(startsWithNumbers, stored == JsonSerializer.Serialize(Job, JsonSerializerOptions.Web));
    }

    [Fact]
    public async Task A_run_with_numbers_makes_an_enqueue_unnecessary()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var app = await DeployAsync(server, new Inbox(), writesNumbers: false);
        await server.Client.Routes().PutAsync("idle", RouteSpec.ForWorkers);
        var meta = JsonSerializer.Serialize(Job, JsonSerializerOptions.Web);
        await server.Client.Schedules("errand")
            .PutAsync(new ScheduleSpec { Id = "errand", Cron = Hourly, Route = "idle", Meta = meta });
        await server.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.False(await app.GetRequiredService<IJobScheduler>().EnqueueAsync(Job, "now"));
    }

    [Fact]
    public async Task Schedules_that_change_to_names_lose_no_run()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var inbox = new Inbox();
        await using var older = await RepeatAsync(writesNumbers: true);
        await server.AdvanceAsync(TimeSpan.FromHours(2) - TimeSpan.FromSeconds(1));

        await using var newer = await RepeatAsync(writesNumbers: false);
        await server.AdvanceAsync(TimeSpan.FromHours(1) + TimeSpan.FromSeconds(1));

        Assert.Equal(Enumerable.Repeat(Job, 6), inbox);
        Assert.Contains("Friday", (await server.Client.Schedules("errand").GetAsync("declared"))!.Meta);

        async Task<ServiceProvider> RepeatAsync(bool writesNumbers)
        {
            var app = await DeployAsync(
                server, inbox, writesNumbers, builder => builder.AddSchedule(Job, Hourly, "declared"));
            await app.GetRequiredService<IJobScheduler>().RepeatAsync(Job, new Recurrence { Cron = Hourly }, "called");
            return app;
        }
    }

    private static async Task<ServiceProvider> DeployAsync(
        TimeMachineTestServer server, Inbox inbox, bool writesNumbers, Action<TimeMachineBuilder>? configure = null)
    {
        var services = new ServiceCollection().AddLogging();
        var builder = services.AddTimeMachine(static _ => { })
            .AddJobType<Errand>((Errand job) => inbox.Enqueue(job), new() { Name = "errand" });
        if (writesNumbers)
        {
            builder.UseJson(json => json.Converters.Add(new JsonNumberEnumConverter<DayOfWeek>()));
        }

        configure?.Invoke(builder);
        server.AddTo(services);
        var provider = services.BuildServiceProvider();
        await server.ConnectWorkersAsync(provider);
        return provider;
    }

    private sealed record Errand(DayOfWeek Day, string Note, DateTimeOffset Since);
}
