namespace TimeMachine.Client;

/// <summary>A job to create. Set either <see cref="TriggerTime"/> or <see cref="Delay"/>.</summary>
public sealed record JobSpec
{
    /// <summary>1 to 256 characters, unique in the collection. If null, the cluster chooses an id.</summary>
    public string? Id { get; init; }

    /// <summary>When the job is due, at most 100 years ahead. A job with a past time is due at once.</summary>
    public DateTimeOffset? TriggerTime { get; init; }

    /// <summary>The time until the job is due, measured by the cluster's clock.</summary>
    [JsonPropertyName("delay_ms")]
    public TimeSpan? Delay { get; init; }

    /// <summary>The id of a route of the same database.</summary>
    public required string Route { get; init; }

    /// <summary>The body of the webhook: JSON text of at most 256 KiB.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public required string Meta { get; init; }

    /// <summary>Null for the mode of the route.</summary>
    public DeliveryMode? Mode { get; init; }

    /// <summary>The job expires if it cannot be sent within this time after its trigger time; null for never.</summary>
    [JsonPropertyName("expire_after_ms")]
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>Up to 8 tags by which searches and bulk operations find the job; null for none. Commas and control
    /// characters in a value are stored percent-encoded.</summary>
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>The job's lane, such as <c>"customer-7"</c>; null for none. The key becomes a part of the id: see
    /// <see cref="JobLane.IdOf"/>.</summary>
    public JobLane? Lane { get; init; }

    internal string? FullId => Lane is null || Id is null ? Id : Lane.IdOf(Id);
}

/// <summary>How often a recipient may get a job.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<DeliveryMode>))]
public enum DeliveryMode
{
    /// <summary>A request without a response is repeated, with the same <c>webhook-id</c>.</summary>
    [JsonStringEnumMemberName("at_least_once")]
    AtLeastOnce,

    /// <summary>A request that may have arrived is never repeated.</summary>
    [JsonStringEnumMemberName("at_most_once")]
    AtMostOnce,
}

internal sealed record JobMove(DateTimeOffset? TriggerTime, [property: JsonPropertyName("delay_ms")] TimeSpan? Delay);
