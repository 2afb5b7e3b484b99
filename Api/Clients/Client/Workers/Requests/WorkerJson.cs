namespace TimeMachine.Client;

/// <summary>The JSON of a worker's requests, by the rules of <see cref="ClientJson"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    MaxDepth = ConnectionJson.DepthMax,
    Converters = [typeof(TimeConverter), typeof(DurationConverter), typeof(TagsConverter)])]
[JsonSerializable(typeof(ExtendBody))]
[JsonSerializable(typeof(LeaseResults))]
[JsonSerializable(typeof(PullBody))]
[JsonSerializable(typeof(PulledJobs))]
[JsonSerializable(typeof(SettleBody))]
[JsonSerializable(typeof(WatchBody))]
[JsonSerializable(typeof(WatchedRoutes))]
internal sealed partial class WorkerJson : JsonSerializerContext;
