using System.Threading.Channels;
using MassTransit;
using TimeMachine.MassTransit;

namespace TimeMachine.Clients.Tests.Messaging;

public sealed class MessageSchedulerTests : IAsyncLifetime
{
    private static readonly Uri Queue = new("queue:Reminder");
    private readonly Channel<ConsumeContext<Reminder>> _consumed = Channel.CreateUnbounded<ConsumeContext<Reminder>>();
    private TestApplication _app = null!;
    private IServiceScope _scope = null!;

    private IMessageScheduler Scheduler => _scope.ServiceProvider.GetRequiredService<IMessageScheduler>();

    private DateTime Tomorrow => _app.Cluster.Time.GetUtcNow().UtcDateTime.AddDays(1);

    public async ValueTask InitializeAsync()
    {
        _app = await TestApplication.StartAsync(timeMachine =>
        {
            var services = timeMachine.Services.AddSingleton(_consumed);
            services.Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true);
            services.PostConfigure<UsageTelemetryOptions>(options => options.Enabled = false);
            Register(timeMachine);
        });
        _scope = _app.Services.CreateScope();
    }

    public async ValueTask DisposeAsync()
    {
        _scope.Dispose();
        await _app.DisposeAsync();
    }

    [Fact]
    public async Task A_cancelled_message_never_arrives_and_the_others_do()
    {
        var (scheduler, jobs, tomorrow) = (Scheduler, _app.Jobs, Tomorrow);
        var byBus = await scheduler.ScheduleSend(Queue, tomorrow, new Reminder(1));
        var kept = await scheduler.SchedulePublish(tomorrow.AddHours(1), new Reminder(2));

        await scheduler.CancelScheduledSend(byBus);
        var scheduled = await scheduler.SchedulePublish(tomorrow, new Reminder(42));
        var outcome = await jobs.CancelMessageAsync(scheduled.TokenId);
        await _app.Cluster.AdvanceAsync(TimeSpan.FromDays(2));

        Assert.Equal(CancelOutcome.Won, outcome);
        Assert.Single(_app.Cluster.Deliveries);
        Assert.Equal(2, (await NextAsync()).Message.Cart);
        Assert.Equal(CancelOutcome.Delivered, await jobs.CancelMessageAsync(kept.TokenId));
    }

    [Fact]
    public async Task A_message_keeps_its_ids_and_headers()
    {
        var correlation = new Guid("00000000-0000-0000-0000-000000000007");
        var pipe = Pipe.Execute<SendContext<Reminder>>(send =>
        {
            send.CorrelationId = correlation;
            send.Headers.Set("tenant", "ada");
        });
        var scheduled = await Scheduler.ScheduleSend(Queue, Tomorrow, new Reminder(1), pipe);

        await _app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));

        var consumed = await NextAsync();
        Assert.Equal((correlation, "ada"), (consumed.CorrelationId, consumed.Headers.Get<string>("tenant")));
        Assert.Equal(scheduled.TokenId, consumed.GetSchedulingTokenId());
    }

    [Fact]
    public async Task A_consumer_schedules_a_message_in_the_same_conversation()
    {
        await _app.Services.GetRequiredService<IBus>().Publish(new Reminder(1, RepeatAt: Tomorrow));
        var first = await NextAsync();

        await _app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(first.ConversationId, (await NextAsync()).ConversationId);
    }

    private static void Register(TimeMachineBuilder timeMachine)
    {
        timeMachine.AddMessageScheduler(route: "shop");
        timeMachine.Services.AddMassTransit(bus =>
        {
            bus.AddConsumer<ReminderConsumer>();
            bus.UsingInMemory((context, transport) =>
            {
                transport.UseTimeMachineScheduler(context);
                transport.ConfigureEndpoints(context);
            });
        });
    }

    private Task<ConsumeContext<Reminder>> NextAsync() =>
        _consumed.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(5));

    public sealed record Reminder(int Cart, DateTime? RepeatAt = null);

    public sealed class ReminderConsumer(Channel<ConsumeContext<Reminder>> consumed) : IConsumer<Reminder>
    {
        public async Task Consume(ConsumeContext<Reminder> context)
        {
            if (context.Message.RepeatAt is { } at)
            {
                await context.ScheduleSend(at, new Reminder(context.Message.Cart));
            }

            await consumed.Writer.WriteAsync(context);
        }
    }
}
