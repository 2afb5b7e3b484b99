using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace TimeMachine.MassTransit;

/// <summary>Reads each scheduled message back with the bus's serializer, and logs a failure once for each type. It
/// refuses nothing, because the consumer may be in another program. It is a singleton service.</summary>
internal sealed partial class MessageCheck(ILogger<MessageJobs> log)
{
    private readonly ConcurrentDictionary<Type, bool> _reported = new();

    public void ReadBack<T>(StoredMessage message, SendContext<T> context)
        where T : class
    {
        if (_reported.ContainsKey(typeof(T))
            || !context.Serialization.TryGetMessageDeserializer(context.Serializer.ContentType, out var reader))
        {
            return;
        }

        try
        {
            // The result is false if the body names other types, which proves nothing.
            _ = reader.Deserialize(new StoredBody(message), context.Headers, message.Destination)
                .TryGetMessage<T>(out _);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            if (_reported.TryAdd(typeof(T), true))
            {
                LogUnreadable(log, typeof(T).Name, error.Message);
            }
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "This bus cannot read the {MessageType} that it has scheduled. A consumer with the same type and serializer "
        + "will fail. {Reason}")]
    private static partial void LogUnreadable(ILogger logger, string messageType, string reason);
}
