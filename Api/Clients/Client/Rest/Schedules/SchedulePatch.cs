using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>The fields of a schedule to change. Those that are null keep their values.</summary>
public sealed record SchedulePatch : Recurrence
{
    /// <summary>The route of its jobs.</summary>
    public string? Route { get; init; }

    /// <summary>The body of each webhook: JSON text of at most 256 KiB.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public string? Meta { get; init; }

    /// <summary>The delivery mode of its jobs.</summary>
    public DeliveryMode? Mode { get; init; }

    /// <inheritdoc cref="ScheduleSpec.Lane"/>
    public JobLane? Lane { get; init; }

    /// <summary>The fields that return to their defaults, by their names in REST, such as <c>end_at</c>.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Reset { get; init; } = [];

    /// <summary>Joins the two objects as text, so that the meta arrives byte for byte.</summary>
    internal string ToJson()
    {
        var values = JsonSerializer.Serialize(this, ClientJson.Default.SchedulePatch);
        var nulls = new JsonObject(Reset.Distinct().Select(static name => KeyValuePair.Create(name, (JsonNode?)null)));
        return values[..^1] + (values != "{}" && nulls.Count > 0 ? "," : "") + nulls.ToJsonString()[1..];
    }
}
