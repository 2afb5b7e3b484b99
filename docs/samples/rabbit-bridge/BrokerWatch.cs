using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RabbitMQ.Client;

namespace TimeMachine.RabbitBridge;

/// <summary>Ends the bridge when the broker closes a channel or cancels a consumer. The library recovers only from a
/// lost connection, and the next start declares the exchanges and queues again.</summary>
internal sealed partial class BrokerWatch(IConnection broker, IHostApplicationLifetime life, ILogger<BrokerWatch> log)
{
    public void Watch(IChannel channel) => channel.ChannelShutdownAsync += (_, end) => EndAsync(end.ReplyText);

    public Task EndAsync(string reason)
    {
        if (broker.IsOpen && !life.ApplicationStopping.IsCancellationRequested)
        {
            LogEnded(reason);
            Environment.ExitCode = 1;
            life.StopApplication();
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Error, "The bridge must be restarted: {Reason}")]
    private partial void LogEnded(string reason);
}
