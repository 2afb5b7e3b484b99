using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Orleans;

namespace TimeMachine.ReleasedApplication;

/// <summary>Stores jobs in each way. A local node runs on the real clock, so they are due in the year 2100.</summary>
internal sealed class OldDeployment(IJobScheduler jobs, IGrainFactory grains, ShopDb db, JobOutbox<ShopDb> outbox)
{
    public static readonly DateTimeOffset Year2100 = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public async Task WriteAsync()
    {
        // The declarations are applied in the background if the start takes long.
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await jobs.SchedulesOf<Parcel>().ListAsync().CountAsync() < 2)
        {
            await poll.WaitForNextTickAsync();
        }

        await jobs.ScheduleAsync(new Parcel("scheduled", Speed.Express), Year2100, id: "scheduled");
        await jobs.ScheduleAsync(new Parcel("cancelled", Speed.Normal), Year2100, id: "cancelled");

        var order = grains.GetGrain<IOrder>(42);
        await order.RemindAsync();
        await jobs.ScheduleAsync(order.JobFor(new Deadline("plain", Speed.Express)), Year2100, id: "plain");
        var withField = new Deadline("with a field", Speed.Express).WithCents(7);
        await jobs.ScheduleAsync(order.JobFor(withField), Year2100, id: "field");

        // No relay runs, so these entries stay in the table.
        await db.Database.EnsureCreatedAsync();
        var tags = new Dictionary<string, string> { ["from"] = "outbox" };
        var options = new NewJobOptions { Id = "saved", At = Year2100, Tags = tags };
        outbox.Schedule(new Parcel("saved", Speed.Express), options);
        outbox.Cancel<Parcel>("cancelled");
        await db.SaveChangesAsync();
    }
}
