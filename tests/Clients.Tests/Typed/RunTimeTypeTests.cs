using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>An object whose static type is not registered is scheduled by the type that it has at run time.</summary>
public sealed class RunTimeTypeTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private interface IDomainEvent;

    [Fact]
    public async Task Each_method_that_takes_an_object_uses_its_type()
    {
        await using var app = await TestApplication.StartAsync(AddEvents);
        var (jobs, events) = (app.Jobs, new IDomainEvent[] { new OrderPaid(42) });

        await jobs.ScheduleAsync(events[0], Hour, "a");
        await jobs.ScheduleOnceAsync(events[0], new NewJobOptions { Id = "b", After = Hour });
        await jobs.ReplaceAsync(events[0], Hour, "c");
        await jobs.SetAsync(events[0], Hour, "d");
        await jobs.DebounceAsync(events[0], Hour, "e");
        var schedule = await jobs.RepeatAsync(events[0], new Recurrence { Cron = "0 9 1 6 *" }, "f");

        var stored = await jobs.ListAsync<OrderPaid>().Select(job => job.Data).ToListAsync();
        Assert.Equal(Enumerable.Repeat(new OrderPaid(42), 5), stored);
        Assert.Equal(("paid", """{"order":42}"""), (schedule.Route, schedule.Meta));
    }

    [Fact]
    public async Task A_batch_of_several_types_keeps_the_order_of_its_results()
    {
        await using var app = await TestApplication.StartAsync(AddEvents);
        var at = app.Cluster.Time.GetUtcNow() + Hour;

        var changes = await app.Jobs.ScheduleManyAsync<IDomainEvent>(
            [new(new OrderPaid(1), at, "a"), new(new OrderSent("ada"), at, "b"), new(new OrderPaid(3), at, "c")]);

        Assert.Equal(["a", "{ada}b", "c"], changes.Select(change => change.Id));
        Assert.Equal(new OrderSent("ada"), (await app.Jobs.GetAsync<OrderSent>("ada", "b"))!.Data);
    }

    [Fact]
    public async Task A_registered_static_type_takes_precedence()
    {
        await using var app = await TestApplication.StartAsync(builder =>
            builder.AddJob<Payment>("payments", "hook").AddJob<CardPayment>("cards", "hook"));

        await app.Jobs.ScheduleAsync<Payment>(new CardPayment(), Hour, "a");

        Assert.IsType<CardPayment>((await app.Jobs.GetAsync<Payment>("a"))!.Data);
        Assert.Null(await app.Jobs.GetAsync<CardPayment>("a"));
    }

    [Fact]
    public async Task The_error_names_the_type_of_the_object()
    {
        await using var app = await TestApplication.StartAsync(AddEvents);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => app.Jobs.ScheduleAsync<object>(new CardPayment(), Hour));

        Assert.StartsWith("CardPayment is not a job type.", error.Message, StringComparison.Ordinal);
    }

    private static void AddEvents(TimeMachineBuilder builder) => builder
        .AddJobType<OrderPaid>(() => { }, new() { Name = "paid" })
        .AddJobType<OrderSent>(() => { }, new() { Lane = job => job.Customer });

    private sealed record OrderPaid(int Order) : IDomainEvent;

    private sealed record OrderSent(string Customer) : IDomainEvent;

    [JsonDerivedType(typeof(CardPayment), "card")]
    private record Payment;

    private sealed record CardPayment : Payment;
}
