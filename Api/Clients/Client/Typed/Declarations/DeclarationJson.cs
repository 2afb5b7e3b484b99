using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>The JSON of the operations on applications. The OpenAPI document explains the fields.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    MaxDepth = 72)]
[JsonSerializable(typeof(ApplicationBody))]
[JsonSerializable(typeof(ApplicationPage))]
[JsonSerializable(typeof(DeclarationResult))]
internal sealed partial class DeclarationJson : JsonSerializerContext;

internal sealed record ApplicationBody(string Instance, string Phase)
{
    public string? Version { get; init; }

    public bool DefaultName { get; init; }

    public IReadOnlyList<DeclaredRoute>? Routes { get; init; }

    public IReadOnlyList<DeclaredSchedule>? Schedules { get; init; }

    public IReadOnlyList<string>? PutSchedules { get; init; }

    public string? Seen { get; init; }

    public int WaitedMs { get; init; }

    public long? BeganAt { get; init; }
}

internal sealed record DeclaredRoute(string Id, JsonObject Fields, JsonObject Defaults, string? JobType, bool Named);

internal sealed record DeclaredSchedule(
    string Collection,
    string Id,
    JsonObject Fields,
    [property: JsonConverter(typeof(RawJsonConverter))] string Meta,
    bool Own,
    IReadOnlyList<string> Relative);

internal sealed record DeclarationResult(
    IReadOnlyList<string> Changes,
    IReadOnlyList<Problem> Refused,
    IReadOnlyList<DeclarationWarning> Warnings,
    IReadOnlyList<string> FormerRoutes,
    bool Settled,
    int NextInMs,
    string Seen);

internal sealed record DeclarationWarning(string Subject, string Text);

internal sealed record ApplicationPage(IReadOnlyList<ListedApplication> Applications, string? Cursor = null);

internal sealed record ListedApplication(string Id, IReadOnlyList<ListedRoute> Routes);

internal sealed record ListedRoute(string Id);
