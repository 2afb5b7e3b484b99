using TimeMachine.Client;

namespace Shop;

public record Report(string Customer);

public static class Reports
{
    public static void AddTo(TimeMachineBuilder timeMachine) => timeMachine.AddJobType<Report>(
        (Report job, AttemptContext context) =>
            Console.WriteLine($"report for {job.Customer} as of {context.NominalTime ?? context.TriggerTime:u}"),
        new() { Name = "reports" });

    public static Task SubscribeAsync(IJobScheduler jobs, string customer, string zone) =>
        jobs.RepeatAsync(new Report(customer), new() { Cron = "0 9 * * *", TimeZone = zone }, id: customer);

    public static Task UnsubscribeAsync(IJobScheduler jobs, string customer) =>
        jobs.SchedulesOf<Report>().DeleteAsync(customer);

    public static Task RequestAsync(IJobScheduler jobs, string customer) =>
        jobs.ScheduleAsync(new Report(customer), new NewJobOptions { Lane = customer });
}
