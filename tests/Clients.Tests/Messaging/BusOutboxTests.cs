using MassTransit;
using MassTransit.DependencyInjection;
using MassTransit.Middleware;
using MassTransit.Scheduling;
using TimeMachine.MassTransit;

namespace TimeMachine.Clients.Tests.Messaging;

/// <summary>The scheduler beside the outboxes of MassTransit, and the calls that it does not support.</summary>
public sealed class BusOutboxTests : IAsyncDisposable
{
    private static readonly Uri Queue = new("queue:unread");
    private readonly Ending _ending = new();
    private TestApplication? _app;

    private DateTime Tomorrow => _app!.Cluster.Time.GetUtcNow().UtcDateTime.AddDays(1);

    private IBus Bus => _app!.Services.GetRequiredService<IBus>();

    public static TheoryData<string, bool, bool> Consumers => new MatrixTheoryData<string, bool, bool>(
        ["outbox", "scope outbox", "scope retry outbox", "concurrent"], [false, true], [false, true]);

    public ValueTask DisposeAsync() => _app?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Theory]
    [MemberData(nameof(Consumers))]
    public async Task Only_a_consumer_that_succeeds_schedules_and_cancels(string filters, bool injects, bool fails)
    {
        await StartAsync(filters);
        await using var scope = _app!.Services.CreateAsyncScope();
        var earlier = await scope.ServiceProvider.GetRequiredService<IMessageScheduler>()
            .ScheduleSend(Queue, Tomorrow, new Reminder());

        var error = await ConsumeAsync(new Order(earlier.TokenId, Tomorrow, injects, fails));

        var jobs = await _app.Cluster.Client.Jobs("masstransit").ListAsync().ToListAsync();
        var waiting = jobs.Where(job => job.State == JobState.Scheduled).Select(job => Guid.Parse(job.Id));
        Assert.Equal(fails, error is not null);
        Assert.Equal(fails ? earlier.TokenId : _ending.Kept, Assert.Single(waiting));
        Assert.Equal(fails ? 1 : 3, jobs.Count);
    }

    [Fact]
    public async Task A_failed_consumer_is_redelivered_with_the_token_of_its_message()
    {
        await StartAsync("redelivery outbox");
        await using var scope = _app!.Services.CreateAsyncScope();
        var order = new Order(Guid.Empty, Tomorrow.AddDays(9), Injects: false, Fails: true);
        var scheduled = await scope.ServiceProvider.GetRequiredService<IMessageScheduler>()
            .SchedulePublish(Tomorrow, order);

        await EntityFrameworkCore.TenantApplication.UntilAsync(async () =>
        {
            await _app.Cluster.AdvanceAsync(_ending.Tokens.IsEmpty ? TimeSpan.FromDays(1) : TimeSpan.Zero);
            return _ending.Tokens.Count == 2;
        });

        Assert.Equal([scheduled.TokenId, scheduled.TokenId], _ending.Tokens);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_consumer_in_the_transactional_outbox_is_refused(bool injects)
    {
        await StartAsync("transactional");

        var error = await ConsumeAsync(new Order(Guid.Empty, Tomorrow, injects, Fails: false));

        Assert.Contains("transactional outbox", Assert.IsType<NotSupportedException>(error).Message);
        Assert.Empty(await _app!.Cluster.Client.Jobs("masstransit").ListAsync().ToListAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_scope_with_the_bus_outbox_or_a_transactional_bus_is_refused(bool isBusOutbox)
    {
        await StartAsync("", bus =>
        {
            if (isBusOutbox)
            {
                bus.AddScoped<IScopedBusContextProvider<IBus>, BusOutbox>();
            }
            else
            {
                bus.AddTransactionalBus();
            }
        });
        await using var scope = _app!.Services.CreateAsyncScope();
        var scheduler = scope.ServiceProvider.GetRequiredService<IMessageScheduler>();

        await Assert.ThrowsAsync<NotSupportedException>(() => scheduler.SchedulePublish(Tomorrow, new Reminder()));
        await Assert.ThrowsAsync<NotSupportedException>(() => scheduler.CancelScheduledSend(Queue, Guid.Empty));
    }

    [Fact]
    public async Task A_command_for_another_scheduler_is_refused()
    {
        await StartAsync("");
        var endpoint = await Bus.GetSendEndpoint(new Uri("queue:scheduler"));
        var other = Bus.CreateMessageScheduler();

        await Assert.AllAsync<Func<Task>>(
            [
                () => Bus.ScheduleRecurringSend(Queue, new Daily(), new Reminder()),
                () => endpoint.ScheduleRecurringSend(Queue, new Daily(), new Reminder()),
                () => Bus.CancelScheduledRecurringSend("id", "group"),
                () => endpoint.PauseScheduledRecurringSend("id", "group"),
                () => endpoint.ResumeScheduledRecurringSend("id", "group"),
                () => other.SchedulePublish(Tomorrow, new Reminder()),
                () => other.CancelScheduledSend(Queue, Guid.Empty),
            ],
            call => Assert.ThrowsAsync<NotSupportedException>(call));
    }

    [Fact]
    public async Task A_second_bus_is_refused()
    {
        await using var services = new ServiceCollection().AddLogging().AddMassTransit(bus => bus.UsingInMemory())
            .AddMassTransit<ISecondBus>(bus => bus.UsingInMemory((context, transport) =>
            {
                transport.Host(new Uri("loopback://localhost/second"));
                transport.UseTimeMachineScheduler(context);
            })).BuildServiceProvider();

        var error = Assert.ThrowsAny<Exception>(services.GetRequiredService<ISecondBus>);

        Assert.Contains("only the bus IBus", error.GetBaseException().Message);
    }

    private async Task<Exception?> ConsumeAsync(Order order)
    {
        using var observing = Bus.ConnectReceiveObserver(_ending);
        await Bus.Publish(order);
        return await _ending.Error.Task.WaitAsync(TimeSpan.FromMinutes(5));
    }

    private async Task StartAsync(string filters, Action<IBusRegistrationConfigurator>? configure = null) =>
        _app = await TestApplication.StartAsync(
            timeMachine =>
            {
                var services = timeMachine.AddMessageScheduler(route: "shop").Services.AddSingleton(_ending);
                services.Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true);
                services.PostConfigure<UsageTelemetryOptions>(options => options.Enabled = false);
                services.AddInMemoryInboxOutbox().AddMassTransit(bus =>
                {
                    configure?.Invoke(bus);
                    bus.AddConsumer<OrderConsumer>();
                    bus.AddConfigureEndpointsCallback((context, _, endpoint) =>
                        Array.ForEach(filters.Split(' '), filter => Use(filter, endpoint, context)));
                    bus.UsingInMemory((context, transport) =>
                    {
                        transport.UseTimeMachineScheduler(context);
                        transport.ConfigureEndpoints(context);
                    });
                });
            });

    private static void Use(string filter, IReceiveEndpointConfigurator endpoint, IRegistrationContext context)
    {
        Action? use = filter switch
        {
            "scope" => () => endpoint.UseMessageScope(context),
            "retry" => () => endpoint.UseMessageRetry(retry => retry.Immediate(1)),
            "redelivery" => () => endpoint.UseScheduledRedelivery(retry => retry.Intervals(TimeSpan.Zero)),
            "outbox" => () => endpoint.UseInMemoryOutbox(context),
            "concurrent" => () => endpoint.UseInMemoryOutbox(context, box => box.ConcurrentMessageDelivery = true),
            "transactional" => () => endpoint.UseInMemoryInboxOutbox(context),
            _ => null,
        };
        use?.Invoke();
    }

    public interface ISecondBus : IBus;

    public sealed record Reminder;

    public sealed record Order(Guid Cancels, DateTime At, bool Injects, bool Fails);

    public sealed class OrderConsumer(IMessageScheduler injected, Ending ending) : IConsumer<Order>
    {
        public async Task Consume(ConsumeContext<Order> context)
        {
            var order = context.Message;
            ending.Tokens.Enqueue(context.GetSchedulingTokenId());
            var scheduler = order.Injects ? injected : context.GetPayload<MessageSchedulerContext>();
            ending.Kept = (await scheduler.SchedulePublish(order.At, new Reminder())).TokenId;
            await scheduler.CancelScheduledSend(await scheduler.ScheduleSend(Queue, order.At, new Reminder()));
            await scheduler.CancelScheduledSend(Queue, order.Cancels);

            // With a retry, the first try always fails.
            if (order.Fails || (context.TryGetPayload<ConsumeRetryContext>(out _) && context.GetRetryAttempt() == 0))
            {
                throw new InvalidOperationException("The consumer has failed.");
            }
        }
    }

    /// <summary>Completes when the bus has finished a message, with all its filters.</summary>
    public sealed class Ending : IReceiveObserver
    {
        private Exception? _error;

        public TaskCompletionSource<Exception?> Error { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public System.Collections.Concurrent.ConcurrentQueue<Guid?> Tokens { get; } = [];

        /// <summary>The token of the message that the consumer has scheduled, and not cancelled.</summary>
        public Guid Kept { get; set; }

        Task IReceiveObserver.PreReceive(ReceiveContext context) => Task.CompletedTask;

        Task IReceiveObserver.PostReceive(ReceiveContext context) => Task.FromResult(Error.TrySetResult(_error));

        Task IReceiveObserver.PostConsume<T>(ConsumeContext<T> context, TimeSpan duration, string consumerType) =>
            Task.CompletedTask;

        Task IReceiveObserver.ConsumeFault<T>(
            ConsumeContext<T> context, TimeSpan duration, string consumerType, Exception exception) =>
            Task.FromResult(_error = exception);

        Task IReceiveObserver.ReceiveFault(ReceiveContext context, Exception exception) =>
            Task.FromResult(Error.TrySetResult(exception));
    }

    private sealed class Daily : DefaultRecurringSchedule
    {
        public Daily() => CronExpression = "0 0 9 * * ?";
    }

    /// <summary>Has the interfaces of what <c>UseBusOutbox</c> registers, for EF Core and for MongoDB.</summary>
    private sealed class BusOutbox : IScopedBusContextProvider<IBus>, ScopedBusContext, OutboxSendContext
    {
        public ScopedBusContext Context => this;

        public ISendEndpointProvider SendEndpointProvider => throw new InvalidOperationException();

        public IPublishEndpoint PublishEndpoint => throw new InvalidOperationException();

        public IScopedClientFactory ClientFactory => throw new InvalidOperationException();

        public object? GetService(Type serviceType) => null;

        Task OutboxSendContext.AddSend<T>(SendContext<T> context) => Task.CompletedTask;
    }
}
