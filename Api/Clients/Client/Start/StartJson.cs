namespace TimeMachine.Client;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, Converters = [typeof(TimeConverter)])]
[JsonSerializable(typeof(WrittenJobs))]
internal sealed partial class StartJson : JsonSerializerContext;

/// <summary>The response to a change of one job, or of a batch.</summary>
internal sealed record WrittenJobs(
    string? Id = null, DateTimeOffset? TriggerTime = null, IReadOnlyList<WrittenJobs>? Results = null);
