using TimeMachine.Api.Json;

namespace TimeMachine.Api.Http;

/// <summary>The JSON contract of errors, which are also written before a request has reached an endpoint.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ProblemResponse))]
internal sealed partial class ProblemJson : JsonSerializerContext
{
    public static JsonSerializerOptions Strict => field ??= StrictOptions.For(Default);
}
