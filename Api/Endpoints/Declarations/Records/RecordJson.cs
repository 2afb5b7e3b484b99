namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>The JSON of the records of declarations.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(DeclarationRecord))]
internal sealed partial class RecordJson : JsonSerializerContext;
