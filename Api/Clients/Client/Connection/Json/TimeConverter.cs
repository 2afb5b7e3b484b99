using System.Globalization;

namespace TimeMachine.Client;

/// <summary>A time as milliseconds since 1970. It is rounded up, so that a job is never early.</summary>
internal sealed class TimeConverter : JsonConverter<DateTimeOffset>
{
    public static long MsOf(DateTimeOffset time) =>
        time.ToUnixTimeMilliseconds() + (time.UtcTicks % TimeSpan.TicksPerMillisecond == 0 ? 0 : 1);

    /// <summary>Returns a time as the value of a query's parameter.</summary>
    public static string? TextOf(DateTimeOffset? time) =>
        time is { } value ? Math.Max(0, MsOf(value)).ToString(CultureInfo.InvariantCulture) : null;

    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        DateTimeOffset.FromUnixTimeMilliseconds(reader.GetInt64());

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(MsOf(value));
}
