using System.Text.Json;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using TimeMachine.Client;

namespace TimeMachine.RabbitBridge;

/// <summary>Turns delayed messages into jobs. It acknowledges a message only after its job is stored.</summary>
internal sealed partial class DelayIntake(
    IConnection broker, BrokerWatch watch, TimeMachineClient cluster, ILogger<DelayIntake> log) : BackgroundService
{
    private const ushort MessagesAtOnce = 64;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using var channel = await broker.CreateChannelAsync(
            new CreateChannelOptions(false, false, consumerDispatchConcurrency: MessagesAtOnce), stoppingToken);
        await channel.BasicQosAsync(prefetchSize: 0, MessagesAtOnce, global: false, stoppingToken);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.UnregisteredAsync += (_, _) => watch.EndAsync("the broker has cancelled its consumer");
        consumer.ReceivedAsync += (_, delivery) => TakeAsync(channel, delivery, stoppingToken);
        await channel.BasicConsumeAsync(Topology.Delayed, autoAck: false, consumer, stoppingToken);
        await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task TakeAsync(IChannel channel, BasicDeliverEventArgs delivery, CancellationToken stop)
    {
        try
        {
            var message = DelayedMessage.Of(delivery.RoutingKey, delivery.BasicProperties, delivery.Body.ToArray());
            var job = new JobSpec
            {
                Route = Topology.Route,
                Delay = TimeSpan.FromMilliseconds(message.FindDelayMs()),
                Meta = JsonSerializer.Serialize(message, JsonSerializerOptions.Web),
            };
            await cluster.Jobs(Topology.Collection).CreateAsync(job, cancellationToken: stop);
            await channel.BasicAckAsync(delivery.DeliveryTag, multiple: false, stop);
        }
        catch (Exception error) when (error is FormatException or ArgumentOutOfRangeException
            or TimeMachineException { Error.Status: 400 or 413 })
        {
            LogRefused(Topology.Refused, error.Message);
            await channel.BasicRejectAsync(delivery.DeliveryTag, requeue: false, stop);
        }
        catch (TimeMachineException error)
        {
            LogPostponed(error.Message);
            await Task.Delay(Pause, stop);
            await channel.BasicRejectAsync(delivery.DeliveryTag, requeue: true, stop);
        }
    }

    [LoggerMessage(LogLevel.Error, "A message cannot become a job, and moves to the queue {Queue}: {Reason}")]
    private partial void LogRefused(string queue, string reason);

    [LoggerMessage(LogLevel.Warning, "A message stays in its queue for now: {Reason}")]
    private partial void LogPostponed(string reason);
}
