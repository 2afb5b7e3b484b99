using System.Net.Mime;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MassTransit.Context;
using MassTransit.Serialization;

namespace TimeMachine.MassTransit;

/// <summary>The meta of a scheduled message: its serialized body, and the properties that transports send beside it.
/// </summary>
/// <remarks>Stored jobs have this form, so properties may be added but not renamed.</remarks>
internal sealed record StoredMessage
{
    /// <summary>The registration names this contract, so that <c>UseJson</c> does not change the stored form.
    /// </summary>
    public static JsonTypeInfo<StoredMessage> Json { get; } =
        JsonSerializerOptions.Web.GetTypeInfo<StoredMessage>();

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

    /// <summary>The transport's own properties, such as a session id. It is null in jobs of older packages.</summary>
    public Dictionary<string, JsonElement>? TransportProperties { get; init; }

    /// <summary>The time to live counts from when the message is sent.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>Says whether the body's text form is base64. It is null in jobs of older packages.</summary>
    public bool? IsTextBase64 { get; init; }

    /// <summary>The body's text form is stored only if it is neither UTF-8 nor base64.</summary>
    public string? Text { get; init; }

    public static StoredMessage Of<T>(Uri destination, SendContext<T> context, DateTimeOffset at)
        where T : class
    {
        // The serializer writes an expiration time into the body, and counts from now by the machine's clock.
        var timeToLive = context.TimeToLive;
        context.TimeToLive += TimeSpan.FromTicks(Math.Max(0, (at - TimeProvider.System.GetUtcNow()).Ticks));

        var body = context.Serializer.GetMessageBody(context);
        var (bytes, text) = (body.GetBytes(), body.GetString());
        var isUtf8 = text == Encoding.UTF8.GetString(bytes);
        var isBase64 = !isUtf8 && text == Convert.ToBase64String(bytes);
        var properties = new Dictionary<string, object>();
        (context as TransportSendContext)?.WritePropertiesTo(properties);
        return new StoredMessage
        {
            Destination = destination,
            ContentType = context.Serializer.ContentType.ToString(),
            Body = bytes,
            IsTextBase64 = isBase64,
            Text = isUtf8 || isBase64 ? null : text,
            MessageTypes = context.SupportedMessageTypes,
            Headers = JsonOf(context.Headers.GetAll()),
            TransportProperties = JsonOf(properties),
            TimeToLive = timeToLive,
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
    }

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

        context.TimeToLive = TimeToLive ?? context.TimeToLive;
        if (TransportProperties is not null && context is TransportSendContext transport)
        {
            transport.ReadPropertiesFrom(
                TransportProperties.ToDictionary(static pair => pair.Key, static pair => ValueOf(pair.Value)!));
        }

        if (RoutingKey is not null)
        {
            context.TrySetRoutingKey(RoutingKey);
        }

        if (PartitionKey is not null)
        {
            context.TrySetPartitionKey(PartitionKey);
        }

        context.Serializer = new CopyBodySerializer(new ContentType(ContentType), new StoredBody(this));
    }

    private static Dictionary<string, JsonElement> JsonOf(IEnumerable<KeyValuePair<string, object>> values) =>
        values.ToDictionary(static pair => pair.Key, static pair => JsonSerializer.SerializeToElement(pair.Value));

    private static object? ValueOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Number when value.TryGetInt32(out var small) => small,
        JsonValueKind.Number when value.TryGetInt64(out var large) => large,
        JsonValueKind.Array when value.EnumerateArray().All(static item => item.ValueKind == JsonValueKind.String) =>
            value.Deserialize<string[]>(),
        JsonValueKind.True or JsonValueKind.False => value.GetBoolean(),
        JsonValueKind.Null => null,
        _ => value.ToString(),
    };
}
