namespace Shop;

/// <summary>Lanes, debounce, opening hours and an alert, with the package <c>TimeMachine.Client</c>.</summary>
/// <remarks>This application only schedules jobs, so it declares their types without handlers.</remarks>
public static class Flow
{
    public static TimeMachineBuilder AddOrders(this TimeMachineBuilder builder) => builder
        .AddJob<OrderPaid>("payments", route: "orders").ShareLanes<OrderPaid>("customers")
        .AddJob<OrderShipped>("shipments", route: "orders").ShareLanes<OrderShipped>("customers");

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

    public static void AddReports(this TimeMachineBuilder builder)
    {
        var hours = new OpenHours { TimeZone = "Europe/Berlin", Open = [HoursRange.OnWeekdays("09:00", "17:00")] };

        // The report waits for the office to open. An alert follows if it has not succeeded after two open hours.
        var alert = new OverdueAlert(TimeSpan.FromHours(2), Route: "alerts") { OnRecovery = true };
        var nightly = new Recurrence { Cron = "0 2 * * *", Alert = alert };
        builder.AddRoute("office", RouteSpec.ForWorkers with { Hours = hours })
            .AddRoute("alerts", "https://pager.example/hook")
            .AddJob<SalesReport>("reports", route: "office")
            .AddSchedule(new SalesReport("Europe"), nightly, id: "nightly");
    }
}

public sealed record OrderPaid(int Order);

public sealed record OrderShipped(int Order);

public sealed record Edit(int Number);

public sealed record SalesReport(string Region);
