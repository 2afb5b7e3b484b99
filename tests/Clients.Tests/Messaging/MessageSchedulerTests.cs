using System.Net.Mime;
using System.Text;
using System.Threading.Channels;
using MassTransit;
using MassTransit.Serialization;
using TimeMachine.MassTransit;

namespace TimeMachine.Clients.Tests.Messaging;

public sealed class MessageSchedulerTests : IAsyncLifetime
{
    private static readonly Uri Queue = new("queue:Reminder");
    private readonly Channel<ConsumeContext<Reminder>> _consumed = Channel.CreateUnbounded<ConsumeContext<Reminder>>();
    private readonly LogLines _log = new();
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
            timeMachine.AddJobType((Reminder message, IPublishEndpoint bus, CancellationToken token) =>
                bus.Publish(message, token));
            _log.AddTo(timeMachine);
        });
        _scope = _app.Services.CreateScope();
    }

    public async ValueTask DisposeAsync()
    {
        _scope.Dispose();
        await _app.DisposeAsync();
        _log.Dispose();
    }

    [Fact]
    public async Task A_job_type_publishes_its_message()
    {
        await _app.Jobs.ScheduleAsync(new Reminder(42), TimeSpan.FromDays(1));

        await _app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(42, (await NextAsync()).Message.Cart);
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
        Assert.Equal(CancelOutcome.Succeeded, await jobs.CancelMessageAsync(kept.TokenId));
    }

    [Fact]
    public async Task A_message_that_the_bus_cannot_read_is_logged_once()
    {
        await Scheduler.ScheduleSend(Queue, Tomorrow, new Reminder(1));

        await Scheduler.ScheduleSend(Queue, Tomorrow, new Unreadable(1));
        await Scheduler.ScheduleSend(Queue, Tomorrow, new Unreadable(2));

        Assert.Contains("This bus cannot read the Unreadable", Assert.Single(_log));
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

    [Fact]
    public async Task A_message_keeps_the_properties_of_its_transport_and_its_time_to_live()
    {
        var hour = TimeSpan.FromHours(1);
        string[] copies = ["audit", "billing"];
        var earliestExpiration = Tomorrow + hour - TimeSpan.FromMinutes(5);
        await Scheduler.ScheduleSend(Queue, Tomorrow, new Reminder(1), Pipe.Execute<SendContext<Reminder>>(send =>
        {
            (send.Durable, send.TimeToLive) = (false, hour);
            send.SetRoutingKey("carts.eu");
            send.Headers.Set("CC", copies);
        }));

        var (sent, _) = await SendDueAsync();

        Assert.Equal((false, hour, "carts.eu"), (sent.Durable, sent.TimeToLive, sent.RoutingKey()));
        Assert.Equal(copies, sent.Headers.GetAll().Single(header => header.Key == "CC").Value);
        Assert.True((await NextAsync()).ExpirationTime > earliestExpiration);
    }

    [Theory]
    [InlineData("C3A4", "ä")]
    [InlineData("00FF07", "AP8H")]
    [InlineData("616263", "YWJj")]
    [InlineData("E400", "ä")]
    public async Task A_body_keeps_its_bytes_and_its_text_form(string hex, string text)
    {
        var serializer = new CopyBodySerializer(new ContentType("application/x-own"), new Body(hex, text));
        var pipe = Pipe.Execute<SendContext<Reminder>>(send => send.Serializer = serializer);
        await Scheduler.ScheduleSend(new Uri("queue:unread"), Tomorrow, new Reminder(1), pipe);

        var (_, body) = await SendDueAsync();

        Assert.Equal((hex, text), (Convert.ToHexString(body.GetBytes()), body.GetString()));
    }

    [Theory]
    [InlineData("json", "{}")]
    [InlineData("msgpack", "e30=")]
    public async Task A_message_in_the_form_of_the_released_packages_is_sent(string format, string text)
    {
        var meta = $$"""
            {"destination":"queue:unread","contentType":"application/vnd.masstransit+{{format}}","body":"e30=",
            "messageTypes":["urn:message:Shop:Reminder"],"headers":{"tenant":"ada"},
            "messageId":"00000000-0000-0000-0000-000000000007","requestId":null,"correlationId":null,
            "conversationId":null,"initiatorId":null,"sourceAddress":null,"responseAddress":null,"faultAddress":null,
            "routingKey":"carts.eu","partitionKey":null}
            """;
        await _app.Cluster.Client.Jobs("masstransit")
            .CreateAsync(new JobSpec { Route = "shop", Meta = meta, TriggerTime = Tomorrow });

        var (sent, body) = await SendDueAsync();

        Assert.Equal(("{}", text), (Encoding.UTF8.GetString(body.GetBytes()), body.GetString()));
        Assert.Equal(("ada", "carts.eu", true), (sent.Headers.Get<string>("tenant"), sent.RoutingKey(), sent.Durable));
    }

    private async Task<(SendContext Context, MessageBody Body)> SendDueAsync()
    {
        SentMessages sent = [];
        using var observing = _app.Services.GetRequiredService<IBus>().ConnectSendObserver(sent);
        await _app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));
        return Assert.Single(sent);
    }

    private static void Register(TimeMachineBuilder timeMachine)
    {
        timeMachine.AddRoute("shop", RouteSpec.ForWorkers).AddMessageScheduler(route: "shop").AddWorker("shop");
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

    private sealed class SentMessages : List<(SendContext, MessageBody)>, ISendObserver
    {
        Task ISendObserver.PreSend<T>(SendContext<T> context) => Task.CompletedTask;

        Task ISendObserver.PostSend<T>(SendContext<T> context)
        {
            Add((context, context.Serializer.GetMessageBody(context)));
            return Task.CompletedTask;
        }

        Task ISendObserver.SendFault<T>(SendContext<T> context, Exception exception) => Task.CompletedTask;
    }

    private sealed class Body(string hex, string text) : MessageBody
    {
        public long? Length => hex.Length / 2;

        public Stream GetStream() => new MemoryStream(GetBytes());

        public byte[] GetBytes() => Convert.FromHexString(hex);

        public string GetString() => text;
    }

    public sealed record Reminder(int Cart, DateTime? RepeatAt = null);

    public sealed class Unreadable(int cartId)
    {
        public int Cart { get; set; } = cartId;
    }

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
