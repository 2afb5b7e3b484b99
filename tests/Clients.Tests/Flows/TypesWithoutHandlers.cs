using Shop;

namespace TimeMachine.Clients.Tests.Flows;

/// <summary>Declares the types of the sample <see cref="Flow"/>, so that each test can choose their handlers.</summary>
internal static class TypesWithoutHandlers
{
    public static TimeMachineBuilder AddOrders(this TimeMachineBuilder builder) => builder
        .AddJob<OrderPaid>("payments", route: "orders").ShareLanes<OrderPaid>("customers")
        .AddJob<OrderShipped>("shipments", route: "orders").ShareLanes<OrderShipped>("customers");

    public static void AddReports(this TimeMachineBuilder builder)
    {
        var hours = new OpenHours { TimeZone = "Europe/Berlin", Open = [HoursRange.OnWeekdays("09:00", "17:00")] };
        var alert = new OverdueAlert(TimeSpan.FromHours(2), Route: "alerts") { OnRecovery = true };
        var nightly = new Recurrence { Cron = "0 2 * * *", Alert = alert };
        builder.AddRoute("office", RouteSpec.ForWorkers with { Hours = hours })
            .AddRoute("alerts", "https://pager.example/hook")
            .AddJob<SalesReport>("reports", route: "office")
            .AddSchedule(new SalesReport("Europe"), nightly, id: "nightly");
    }
}
