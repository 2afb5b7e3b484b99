using System.Net.Mime;
using System.Text.Json;
using MassTransit.Serialization;

namespace TimeMachine.MassTransit;

/// <summary>The meta of a scheduled message: its serialized body, and the properties that transports send beside it.
/// </summary>
/// <remarks>Stored jobs have this form, so properties may be added but not renamed.</remarks>
internal sealed record StoredMessage
{
    public required Uri Destination { get; init; }

    public required string ContentType { get; init; }

    public required byte[] Body { get; init; }

    public required string[] MessageTypes { get; init; }

    public required Dictionary<string, JsonElement> Headers { get; init; }

    public Guid? MessageId { get; init; }

    public Guid? RequestId { get; init; }

    public Guid? CorrelationId { get; init; }

    public Guid? ConversationId { get; init; }

    public Guid? InitiatorId { get; init; }

    public Uri? SourceAddress { get; init; }

    public Uri? ResponseAddress { get; init; }

    public Uri? FaultAddress { get; init; }

    public string? RoutingKey { get; init; }

    public string? PartitionKey { get; init; }

    public static StoredMessage Of<T>(Uri destination, SendContext<T> context)
        where T : class => new()
        {
            Destination = destination,
            ContentType = context.Serializer.ContentType.ToString(),
            Body = context.Serializer.GetMessageBody(context).GetBytes(),
            MessageTypes = context.SupportedMessageTypes,
            Headers = context.Headers.GetAll().ToDictionary(
                static header => header.Key, static header => JsonSerializer.SerializeToElement(header.Value)),
            MessageId = context.MessageId,
            RequestId = context.RequestId,
            CorrelationId = context.CorrelationId,
            ConversationId = context.ConversationId,
            InitiatorId = context.InitiatorId,
            SourceAddress = context.SourceAddress,
            ResponseAddress = context.ResponseAddress,
            FaultAddress = context.FaultAddress,
            RoutingKey = context.TryGetPayload(out RoutingKeySendContext? routed) ? routed.RoutingKey : null,
            PartitionKey = context.TryGetPayload(out PartitionKeySendContext? parted) ? parted.PartitionKey : null,
        };

    public void CopyTo(SendContext context)
    {
        (context.MessageId, context.RequestId, context.CorrelationId) = (MessageId, RequestId, CorrelationId);
        (context.ConversationId, context.InitiatorId) = (ConversationId, InitiatorId);
        (context.SourceAddress, context.ResponseAddress) = (SourceAddress, ResponseAddress);
        (context.FaultAddress, context.SupportedMessageTypes) = (FaultAddress, MessageTypes);
        foreach (var (name, value) in Headers)
        {
            context.Headers.Set(name, ValueOf(value));
        }

        if (RoutingKey is not null)
        {
            context.TrySetRoutingKey(RoutingKey);
        }

        if (PartitionKey is not null)
        {
            context.TrySetPartitionKey(PartitionKey);
        }

        context.Serializer = new CopyBodySerializer(new ContentType(ContentType), new BytesMessageBody(Body));
    }

    private static object? ValueOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Number when value.TryGetInt32(out var small) => small,
        JsonValueKind.Number when value.TryGetInt64(out var large) => large,
        JsonValueKind.True or JsonValueKind.False => value.GetBoolean(),
        JsonValueKind.Null => null,
        _ => value.ToString(),
    };
}
