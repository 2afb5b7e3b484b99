using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace TimeMachine.Clients.Tests.Coverage;

/// <summary>The golden OpenAPI document. <c>OpenApiTests</c> keep it equal to that of a node.</summary>
internal static class RestDocument
{
    private static readonly JsonNode Root =
        JsonNode.Parse(typeof(RestDocument).Assembly.GetManifestResourceStream("openapi.json")!)!;

    public static IReadOnlyList<RestOperation> Operations { get; } =
    [
        .. from path in Root["paths"]!.AsObject()
           from operation in path.Value!.AsObject()
           select new RestOperation(operation.Key.ToUpperInvariant(), path.Key, operation.Value!),
    ];

    public static JsonNode Schema(string name) => Root["components"]!["schemas"]![name]!;

    /// <summary>Follows a reference. The name is null if the schema is none.</summary>
    public static (string? Name, JsonNode Schema) Resolve(JsonNode schema)
    {
        var name = ((string?)(schema["allOf"]?[0] ?? schema)["$ref"])?.Split('/')[^1];
        return (name, name is null ? schema : Schema(name));
    }

    /// <summary>Returns a value with all fields of a schema. Lists of numbers and texts are empty.</summary>
    public static JsonNode SampleOf(JsonNode reference)
    {
        var schema = Resolve(reference["oneOf"]?[0] ?? reference).Schema;
        return (string?)schema["type"] switch
        {
            "string" => schema["enum"]?[0]?.DeepClone() ?? "2030-01-01",
            "integer" => 1,
            "number" => 1.5,
            "boolean" => false,
            "array" when Resolve(schema["items"]!).Name is not null => new JsonArray(SampleOf(schema["items"]!)),
            "array" => new JsonArray(),
            _ => new JsonObject(FieldsOf(schema).Select(SampleFieldOf)),
        };
    }

    public static JsonObject FieldsOf(JsonNode schema) => schema["properties"]?.AsObject() ?? [];

    private static KeyValuePair<string, JsonNode?> SampleFieldOf(KeyValuePair<string, JsonNode?> field) =>
        new(field.Key, SampleOf(field.Value!));
}

internal sealed record RestOperation(string Method, string Path, JsonNode Node)
{
    public string Id => (string)Node["operationId"]!;

    public JsonNode? Request => Node["requestBody"]?["content"]!["application/json"]!["schema"];

    public JsonNode Response =>
        Node["responses"]!.AsObject().First().Value!["content"]!["application/json"]!["schema"]!;

    /// <param name="place"><c>query</c> or <c>header</c>.</param>
    public IEnumerable<string> ParametersIn(string place) => (Node["parameters"]?.AsArray() ?? [])
        .Where(parameter => (string?)parameter!["in"] == place).Select(parameter => (string)parameter!["name"]!);

    public bool Matches(HttpRequestMessage request) => request.Method.Method == Method
        && Regex.IsMatch(request.RequestUri!.AbsolutePath, "^" + Regex.Replace(Path, @"\{\w+\}", "[^/]+") + "$");
}
