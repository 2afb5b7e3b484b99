namespace TimeMachine.Client;

/// <summary>A day of the week as its first three letters.</summary>
internal sealed class DayConverter : JsonConverter<DayOfWeek>
{
    private static readonly string[] Names = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

    public override DayOfWeek Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Array.IndexOf(Names, reader.GetString()) is >= 0 and var index
            ? (DayOfWeek)index
            : throw new JsonException("A day must be one of mon to sun.");

    /// <summary>A number that is no day is sent as it is, so that the cluster's refusal names the field.</summary>
    public override void Write(Utf8JsonWriter writer, DayOfWeek value, JsonSerializerOptions options) =>
        writer.WriteStringValue(Names.ElementAtOrDefault((int)value) ?? value.ToString());
}
