using Microsoft.Extensions.Configuration;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class GrainTypeTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly GrainId Tower = GrainId.Create("town/tower", "a/b");

    [Fact]
    public async Task A_reminder_of_a_type_with_a_slash_ticks_and_is_found_and_removed()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server);
        var handle = await shop.Registry.RegisterOrUpdateReminder(Tower, "x", Hour, Hour);

        await server.AdvanceAsync(Hour);

        Assert.Equal(["a/b: x"], shop.Ticks.Texts);
        Assert.Equal(handle, await shop.Registry.GetReminder(Tower, "x"));
        Assert.Empty(await shop.Registry.GetReminders(GrainId.Create("town", "tower/a/b")));

        await shop.Bell("another").ClearAsync(handle);
        Assert.Empty(await shop.Registry.GetReminders(Tower));
    }

    [Fact]
    public async Task A_job_reaches_a_type_with_a_slash_and_dies_if_its_id_is_malformed()
    {
        string[] malformed = ["/", "/x/a/b", "/-1/a/b", "/0//b", "/2/a/b", "/99/a/b"];
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(
            server, "shop", silo => silo.AddTimeMachine(new ConfigurationBuilder().Build()).AddGrainJob<string>("x"));
        var jobs = shop.Services.GetRequiredService<IJobScheduler>();
        var job = TowerOf(shop).JobFor("ring");
        await jobs.ScheduleAsync(job, Hour);
        foreach (var id in malformed)
        {
            await jobs.ScheduleAsync(job with { Grain = id }, Hour, id);
        }

        await server.AdvanceAsync(Hour);

        Assert.Equal(["a/b: ring"], shop.Ticks.Texts);
        Assert.Equal("/10/town/tower/a/b", job.Grain);
        foreach (var id in malformed)
        {
            Assert.Equal(JobState.Dead, (await server.Client.Jobs("x").GetAsync(id))!.State);
        }
    }

    private static ITowerGrain TowerOf(BellService shop) =>
        shop.Services.GetRequiredService<IGrainFactory>().GetGrain<ITowerGrain>(Tower);
}
