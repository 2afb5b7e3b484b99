using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Orleans;

namespace TimeMachine.ReleasedApplication;

/// <summary>Runs all that <see cref="OldDeployment"/> has stored, and prints what it finds.</summary>
internal sealed class NewDeployment(
    IJobScheduler jobs, IGrainFactory grains, TimeMachineClient client, OutboxRelay<ShopDb> relay)
{
    public async Task RunAsync()
    {
        await jobs.RunAsync<Parcel>("scheduled");
        await jobs.SchedulesOf<Parcel>().RunAsync("kept");
        await jobs.RunAsync<GrainJob<Deadline>>("plain");
        await jobs.RunAsync<GrainJob<Deadline>>("field");

        Console.WriteLine($"reminders: {string.Join(", ", await grains.GetGrain<IOrder>(42).ListRemindersAsync())}");
        await client.Schedules("orleans-reminders:shop").RunAsync("order:2A:renew");

        Console.WriteLine($"entries of the outbox: {await relay.FlushAsync()}");
        Console.WriteLine($"cancelled by the outbox: {(await jobs.GetAsync<Parcel>("cancelled"))?.Details.State}");
        Console.WriteLine($"tag: {(await jobs.GetAsync<Parcel>("saved"))?.Details.Tags?["from"]}");
        await jobs.RunAsync<Parcel>("saved");

        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await jobs.SchedulesOf<Parcel>().GetAsync("dropped") is not null)
        {
            await poll.WaitForNextTickAsync();
        }

        Console.WriteLine("The schedule that is no longer declared is deleted.");
    }
}
