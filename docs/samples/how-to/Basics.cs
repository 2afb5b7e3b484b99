using TimeMachine.Client;

namespace Shop;

/// <summary>The most common calls.</summary>
public static class Basics
{
    public static async Task ScheduleAsync(IJobScheduler jobs)
    {
        await jobs.ScheduleAsync(new Report("bob"), after: TimeSpan.Zero);
        await jobs.ScheduleAsync(new PaymentTimeout(42), after: TimeSpan.FromMinutes(15), id: "order-42");
        await jobs.CancelAsync<PaymentTimeout>("order-42");
        await jobs.RepeatAsync(new Report("ada"), new() { Cron = "0 9 * * *", TimeZone = "Asia/Tokyo" }, id: "ada");
    }
}
