namespace TimeMachine.Client;

/// <summary>Converts a state, as a value or as a key, to its name in REST.</summary>
internal sealed class JobStateConverter : JsonConverter<JobState>
{
    private static readonly (JobState State, string Name)[] Names =
        [.. Enum.GetValues<JobState>().Select(static state => (state, state.RestName()))];

    public override JobState Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        foreach (var (state, name) in Names)
        {
            if (reader.ValueTextEquals(name))
            {
                return state;
            }
        }

        throw new JsonException($"'{reader.GetString()}' is not a state of a job.");
    }

    public override void Write(Utf8JsonWriter writer, JobState value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.RestName());

    public override JobState ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, JobState value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.RestName());
}
