namespace TimeMachine.Client;

/// <summary>A duration in milliseconds. It is rounded up, so that a job is never early.</summary>
internal sealed class DurationConverter : JsonConverter<TimeSpan>
{
    /// <summary>Returns a duration as the value of a query's parameter.</summary>
    public static string? TextOf(TimeSpan? duration) =>
        duration is { } value ? JsonSerializer.Serialize(value, ClientJson.Default.TimeSpan) : null;

    public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        TimeSpan.FromMilliseconds(reader.GetInt64());

    public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options)
    {
        var (ms, rest) = Math.DivRem(value.Ticks, TimeSpan.TicksPerMillisecond);
        writer.WriteNumberValue(rest > 0 ? ms + 1 : ms);
    }
}
