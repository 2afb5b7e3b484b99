namespace TimeMachine.Client;

/// <summary>The JSON that the connection reads itself, whatever the operation.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    MaxDepth = DepthMax,
    Converters = [typeof(TimeConverter), typeof(JobStateConverter)])]
[JsonSerializable(typeof(GatheredResult))]
[JsonSerializable(typeof(Problem))]
internal sealed partial class ConnectionJson : JsonSerializerContext
{
    /// <summary>The 64 levels of a job's meta, plus the levels of a response around it.</summary>
    public const int DepthMax = 72;
}
