using RabbitMQ.Client;

namespace TimeMachine.RabbitBridge;

/// <summary>The names that the bridge uses in the broker and in the cluster.</summary>
internal static class Topology
{
    /// <summary>The pull route whose jobs are published.</summary>
    public const string Route = "rabbitmq";

    /// <summary>The collection of the jobs that hold a <see cref="DelayedMessage"/>.</summary>
    public const string Collection = "delayed-messages";

    /// <summary>The exchange and the queue for messages with <c>x-delay</c>.</summary>
    public const string Delayed = "delayed";

    /// <summary>The exchange that gets due jobs.</summary>
    public const string Due = "due";

    /// <summary>The queue for messages that cannot become jobs.</summary>
    public const string Refused = "delayed-refused";

    public static async Task DeclareAsync(IChannel channel)
    {
        await channel.ExchangeDeclareAsync(Due, ExchangeType.Topic, durable: true);
        await channel.ExchangeDeclareAsync(Delayed, ExchangeType.Fanout, durable: true);
        await channel.QueueDeclareAsync(Refused, durable: true, exclusive: false, autoDelete: false);
        var deadLetters = new Dictionary<string, object?>
        {
            ["x-dead-letter-exchange"] = "",
            ["x-dead-letter-routing-key"] = Refused,
        };
        await channel.QueueDeclareAsync(Delayed, durable: true, exclusive: false, autoDelete: false, deadLetters);
        await channel.QueueBindAsync(Delayed, Delayed, routingKey: "");
    }
}
