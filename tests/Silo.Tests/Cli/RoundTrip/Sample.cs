using System.Text.Json.Nodes;

namespace TimeMachine.Silo.Tests.Cli.RoundTrip;

/// <summary>A request that stores something.</summary>
/// <param name="Operation">The id of its operation in the OpenAPI document.</param>
/// <param name="Path">Its path, which also reads the stored thing.</param>
/// <param name="Json">Its body.</param>
internal sealed record Sample(string Operation, string Path, string Json)
{
    public JsonNode Body => JsonNode.Parse(Json)!;

    /// <summary>Lists the values within an object by their paths. The entries of a list share its path.</summary>
    public static ILookup<string, string> ValuesOf(JsonNode node) =>
        Walk(node, path: "").ToLookup(static leaf => leaf.Path, static leaf => leaf.Json);

    private static IEnumerable<(string Path, string Json)> Walk(JsonNode? node, string path) => node switch
    {
        _ when path is "meta" or "tags" => [(path, node?.ToJsonString() ?? "null")],
        JsonObject parent => parent.SelectMany(child => Walk(child.Value, $"{path}.{child.Key}".TrimStart('.'))),
        JsonArray entries => entries.SelectMany(entry => Walk(entry, path)),
        _ => [(path, node?.ToJsonString() ?? "null")],
    };
}
