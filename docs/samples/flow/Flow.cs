namespace Shop;

/// <summary>Lanes, debounce, opening hours and an alert, with the package <c>TimeMachine.Client</c>.</summary>
public static class Flow
{
    public static void AddOrderJobs(TimeMachineBuilder builder)
    {
        builder.AddJobType<OrderPaid>(Book, new() { Name = "payments" }).ShareLanes<OrderPaid>("customers");
        builder.AddJobType<OrderShipped>(Ship, new() { Name = "shipments" }).ShareLanes<OrderShipped>("customers");
    }

    public static async Task<string> ScheduleOrderAsync(IJobScheduler jobs)
    {
        await jobs.ScheduleAsync(new OrderPaid(42), new NewJobOptions { Lane = "customer-7", Id = "42" });
        await jobs.ScheduleAsync(new OrderShipped(42), new NewJobOptions { Lane = "customer-7", Id = "42" });
        var id = jobs.IdOf<OrderShipped>(lane: "customer-7", id: "42"); // {customer-7}shipments:42
        return id;
    }

    public static async Task IndexAfterEditAsync(IJobScheduler jobs, Edit edit)
    {
        await jobs.DebounceAsync(edit, after: TimeSpan.FromSeconds(5), "document-9", waitMax: TimeSpan.FromMinutes(1));
    }

    public static void AddNightlyReport(TimeMachineBuilder builder)
    {
        var hours = new OpenHours { TimeZone = "Europe/Berlin", Open = [HoursRange.OnWeekdays("09:00", "17:00")] };

        // The report waits for the office to open. An alert follows if it has not succeeded after two open hours.
        var alert = new OverdueAlert(TimeSpan.FromHours(2), Route: "alerts") { OnRecovery = true };
        var nightly = new Recurrence { Cron = "0 2 * * *", Alert = alert };
        builder.AddJobType<SalesReport>(Print, new()
        {
            Route = RouteSpec.ForWorkers with { Hours = hours },
            Schedule = new(new SalesReport("Europe"), nightly),
        });
        builder.AddJobType<JobNotification>(Page, new() { Name = "alerts" });
    }

    private static void Book(OrderPaid job) => Console.WriteLine($"order {job.Order} is paid");

    private static void Ship(OrderShipped job) => Console.WriteLine($"order {job.Order} is shipped");

    private static void Print(SalesReport job) => Console.WriteLine($"report for {job.Region}");

    private static void Page(JobNotification job) => Console.WriteLine($"{job.Kind}: {job.ScheduleId}");
}

public sealed record OrderPaid(int Order);

public sealed record OrderShipped(int Order);

public sealed record Edit(int Number);

public sealed record SalesReport(string Region);
