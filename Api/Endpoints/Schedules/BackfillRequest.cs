using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>A range of past times. It includes both ends.</summary>
[DisplayName("a backfill")]
internal sealed record BackfillRequest : IJsonBody<BackfillRequest>
{
    /// <summary>The start: milliseconds since 1970, or an RFC 3339 time.</summary>
    [Required, JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? From { get; set; }

    /// <summary>The end: milliseconds since 1970, or an RFC 3339 time.</summary>
    [Required, JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? To { get; set; }
}
