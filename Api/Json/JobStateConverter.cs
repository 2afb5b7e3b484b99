namespace TimeMachine.Api.Json;

/// <summary>Writes the state of a job as a word. A state of a newer node is written as <c>other</c>.</summary>
internal sealed class JobStateConverter : JsonConverter<JobStatus>
{
    public static IReadOnlyDictionary<JobStatus, string> Words { get; } = Enum.GetValues<JobStatus>()
        .Where(state => state != JobStatus.None)
        .ToDictionary(state => state, state => state switch
        {
            JobStatus.Running => "claimed",
            JobStatus.Succeeded => "delivered",
            _ => JsonNamingPolicy.SnakeCaseLower.ConvertName(state.ToString()),
        });

    public static string WordOf(JobStatus state) => Words.GetValueOrDefault(state, "other");

    public static JobStatus Parse(string? word) => Words.FirstOrDefault(state => state.Value == word).Key;

    public override JobStatus Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString());

    public override void Write(Utf8JsonWriter writer, JobStatus value, JsonSerializerOptions options) =>
        writer.WriteStringValue(WordOf(value));
}
