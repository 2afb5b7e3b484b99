using System.Text.Json;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>Applications with different ServiceIds and one database, and the jobs of the release 0.2.0.</summary>
public sealed class GrainServiceTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Another_service_does_not_run_a_job()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var own = await StartAsync(server, "shop-a");
        await using var other = await StartAsync(server, "shop-b");
        await own.Jobs.ScheduleAsync(own.JobOf(new Snooze("a")), Hour);

        await server.AdvanceAsync(Hour);
        await server.ConnectWorkersAsync(own.Services);
        await server.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Empty(other.Inbox);
        Assert.Equal([new Snooze("a")], own.Inbox);
    }

    [Fact]
    public async Task Another_service_neither_sees_nor_changes_a_job()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var own = await StartAsync(server, "shop-a");
        await using var other = await StartAsync(server, "shop-b");
        var job = own.JobOf(new Snooze("a"));
        var created = await own.Jobs.ScheduleAsync(job, Hour, "a");

        Assert.Null(await other.Jobs.GetAsync<GrainJob<Snooze>>("a"));
        Assert.Empty(await other.Jobs.ListAsync<GrainJob<Snooze>>().ToListAsync());
        Assert.Equal(CancelOutcome.NotFound, await other.Jobs.CancelAsync<GrainJob<Snooze>>("a"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => other.Jobs.MoveAsync<GrainJob<Snooze>>("a", Hour));
        await Assert.ThrowsAsync<InvalidOperationException>(() => other.Jobs.SetAsync(job, Hour, "a"));
        await Assert.ThrowsAsync<TimeMachineException>(() => other.Jobs.ScheduleAsync(job, Hour, "a"));
        Assert.Equal(created.Version, (await own.Jobs.GetAsync<GrainJob<Snooze>>("a"))!.Details.Version);
    }

    [Fact]
    public async Task Another_service_cannot_declare_the_same_schedule()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var job = new GrainJob<Snooze>("alarm/a", new Snooze("a"));
        await using var own = await ParcelSilo.StartAsync(
            server, "shop-a", builder => builder.AddGrainJob<Snooze>("snoozes").AddSchedule(job, "0 9 * * *", "daily"));
        var services = new ServiceCollection();
        services.AddTimeMachine(_ => { }).AddGrainJob<Snooze>("snoozes", new() { ServiceId = "shop-b" })
            .AddSchedule(job, "0 9 * * *", "daily").AddWorker(GrainJobs.Route);
        server.AddTo(services);
        await using var other = services.BuildServiceProvider();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => server.ConnectWorkersAsync(other));

        Assert.Contains("belongs to the service 'shop-a'", refusal.Message);
    }

    [Fact]
    public async Task A_job_of_the_release_can_be_scheduled_again_read_moved_cancelled_and_run()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await StartAsync(server, "shop-a");
        var job = silo.JobOf(new Snooze("old"));
        var meta = JsonSerializer.Serialize(job, JsonSerializerOptions.Web);
        var stored = new JobSpec { Id = "a", Route = "grains", Meta = meta, Delay = Hour };
        var batched = new NewJob<GrainJob<Snooze>>(job, server.Time.GetUtcNow() + Hour, "c");
        var timed = stored with { Id = "c", Delay = null, TriggerTime = batched.At };
        await server.Client.Jobs("snoozes").CreateManyAsync([stored, stored with { Id = "b" }, timed]);

        Assert.False((await silo.Jobs.ScheduleManyAsync([batched]))[0].IsCreated);
        Assert.False((await silo.Jobs.ScheduleAsync(job, Hour, "a")).IsCreated);
        Assert.Equal(job, (await silo.Jobs.GetAsync<GrainJob<Snooze>>("a"))!.Data);
        Assert.Equal(CancelOutcome.Won, await silo.Jobs.CancelAsync<GrainJob<Snooze>>("b"));
        await silo.Jobs.MoveAsync<GrainJob<Snooze>>("a", Hour / 2);
        await server.AdvanceAsync(Hour / 2);

        Assert.Equal([new Snooze("old")], silo.Inbox);
    }

    [Fact]
    public async Task The_release_finds_and_reads_a_new_job_and_a_declared_schedule_has_its_service()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var job = new GrainJob<Snooze>("alarm/a", new Snooze("new"));
        await using var silo = await ParcelSilo.StartAsync(
            server, "shop-a", builder => builder.AddGrainJob<Snooze>("snoozes").AddSchedule(job, "0 9 * * *", "daily"));

        await silo.Jobs.ScheduleAsync(job, Hour, "a");

        const string Meta = """{"grain":"alarm/a","data":{"text":"new"},"service":"shop-a"}""";
        var stored = (await server.Client.Jobs("snoozes").GetAsync("a"))!;
        Assert.Equal(("grains", Meta), (stored.Route, stored.Meta));
        Assert.Equal(job, JsonSerializer.Deserialize<GrainJob<Snooze>>(Meta, JsonSerializerOptions.Web));
        Assert.Equal(Meta, (await server.Client.Schedules("snoozes").GetAsync("daily"))!.Meta);
    }

    private static Task<ParcelSilo> StartAsync(TimeMachineTestServer server, string serviceId) =>
        ParcelSilo.StartAsync(server, serviceId, builder => builder.AddGrainJob<Snooze>("snoozes"));
}
