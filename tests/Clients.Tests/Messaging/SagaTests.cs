using System.Threading.Channels;
using MassTransit;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.MassTransit;

namespace TimeMachine.Clients.Tests.Messaging;

/// <summary>MassTransit computes these delays from the machine's clock. So the cluster's clock is set far
/// back, and the tests make the jobs due themselves.</summary>
public sealed class SagaTests : IAsyncLifetime
{
    private static readonly Guid Paid = new("00000000-0000-0000-0000-000000000001");
    private static readonly Guid Unpaid = new("00000000-0000-0000-0000-000000000002");
    private readonly Channel<string> _events = Channel.CreateUnbounded<string>();
    private TestApplication _app = null!;

    private IBus Bus => _app.Services.GetRequiredService<IBus>();

    private JobsClient Messages => _app.Cluster.Client.Jobs("masstransit");

    public async ValueTask InitializeAsync() => _app = await TestApplication.StartAsync(timeMachine => timeMachine
        .AddMessageScheduler(route: "shop").Services.AddSingleton(_events.Writer)
        .Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true)
        .AddMassTransit(bus =>
        {
            bus.DisableUsageTelemetry();
            bus.AddSagaStateMachine<OrderMachine, Order>().InMemoryRepository();
            bus.AddConsumer<InvoiceConsumer>();
            bus.UsingInMemory((context, transport) =>
            {
                transport.UseTimeMachineScheduler(context);
                transport.UseScheduledRedelivery(redelivery => redelivery.Interval(1, TimeSpan.FromHours(1)));
                transport.ConfigureEndpoints(context);
            });
        }),
        new FakeTimeProvider(new DateTimeOffset(2001, 1, 1, 0, 0, 0, TimeSpan.Zero)));

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Fact]
    public async Task A_saga_gets_its_timeout_unless_it_has_unscheduled_it()
    {
        await PublishAsync(new Placed(Paid), "placed");
        await PublishAsync(new Placed(Unpaid), "placed");
        await PublishAsync(new Payment(Paid), "paid");

        await SendWaitingAsync();

        Assert.Equal($"expired {Unpaid}", await NextAsync());
        Assert.Equal(1, await Messages.ListAsync(new() { State = JobState.Cancelled }).CountAsync());
    }

    [Fact]
    public async Task A_failed_message_is_redelivered_through_the_cluster()
    {
        await PublishAsync(new Invoice(), "attempt 0");

        await SendWaitingAsync();

        Assert.Equal("attempt 1", await NextAsync());
    }

    private async Task SendWaitingAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        List<Job> waiting;
        while ((waiting = await Messages.ListAsync(new() { State = JobState.Scheduled }).ToListAsync()).Count == 0)
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }

        await Task.WhenAll(waiting.Select(job => Messages.RunAsync(job.Id)));
        await _app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
    }

    private async Task PublishAsync(object message, string expected)
    {
        await Bus.Publish(message);
        Assert.Equal(expected, await NextAsync());
    }

    private Task<string> NextAsync() => _events.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(5));

    public sealed record Placed(Guid CorrelationId);

    public sealed record Payment(Guid CorrelationId);

    public sealed record Expiry(Guid CorrelationId);

    public sealed record Invoice;

    public sealed class Order : SagaStateMachineInstance
    {
        public Guid CorrelationId { get; set; }

        public string? CurrentState { get; set; }

        public Guid? TimeoutToken { get; set; }
    }

    public sealed class OrderMachine : MassTransitStateMachine<Order>
    {
        public OrderMachine(ChannelWriter<string> events)
        {
            InstanceState(order => order.CurrentState);
            Schedule(() => Timeout, order => order.TimeoutToken, timeout => timeout.Delay = TimeSpan.FromMinutes(15));
            Initially(When(WasPlaced).Schedule(Timeout, context => new Expiry(context.Saga.CorrelationId))
                .TransitionTo(Open).Then(_ => events.TryWrite("placed")));
            During(
                Open,
                When(WasPaid).Unschedule(Timeout).Then(_ => events.TryWrite("paid")),
                When(Timeout.Received).Then(context => events.TryWrite($"expired {context.Saga.CorrelationId}")));
        }

        public State Open { get; private set; } = null!;

        public Event<Placed> WasPlaced { get; private set; } = null!;

        public Event<Payment> WasPaid { get; private set; } = null!;

        public Schedule<Order, Expiry> Timeout { get; private set; } = null!;
    }

    public sealed class InvoiceConsumer(ChannelWriter<string> events) : IConsumer<Invoice>
    {
        public async Task Consume(ConsumeContext<Invoice> context)
        {
            await events.WriteAsync($"attempt {context.GetRedeliveryCount()}");
            if (context.GetRedeliveryCount() == 0)
            {
                throw new InvalidOperationException("The printer is out of paper.");
            }
        }
    }
}
