using System.Text;
using System.Text.Json;
using RabbitMQ.Client;
using TimeMachine.Client;

namespace TimeMachine.RabbitBridge;

/// <summary>Publishes due jobs on a channel with publisher confirms.</summary>
internal sealed class DuePublisher(IChannel confirmed)
{
    public async Task<JobOutcome> PublishAsync(PulledJob job, CancellationToken cancellation)
    {
        var message = job.Collection == Topology.Collection
            ? JsonSerializer.Deserialize<DelayedMessage>(job.Meta, JsonSerializerOptions.Web)!
            : new DelayedMessage(job.Collection, Encoding.UTF8.GetBytes(job.Meta)) { ContentType = "application/json" };
        var properties = message.ToProperties();
        properties.Persistent = true;
        properties.MessageId ??= job.WebhookId;
        properties.Headers!["job-id"] = job.Id;

        // This returns after the broker's confirmation. It throws if no queue takes the message, so the job is retried.
        await confirmed.BasicPublishAsync(
            Topology.Due, message.RoutingKey, mandatory: true, properties, message.Body, cancellation);
        return JobOutcome.Done;
    }
}
