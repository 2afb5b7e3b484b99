using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Api.Tests.Documents;

/// <summary>A form of Swagger UI as it is after "Try it out": what "Execute" sends if nothing is typed.</summary>
internal sealed record SwaggerForm(string Id, string Method, string Path, string? Body, JsonNode Operation)
{
    /// <summary>All forms, in the order of the page.</summary>
    public static List<SwaggerForm> All(JsonNode document) =>
    [
        .. from path in document["paths"]!.AsObject()
           from operation in path.Value!.AsObject()
           orderby document["tags"]!.AsArray()
               .Single(tag => JsonNode.DeepEquals(tag!["name"], operation.Value!["tags"]![0]))!.GetElementIndex()
           select Of(path.Key, operation.Key, operation.Value!),
    ];

    /// <summary>The body's media type.</summary>
    public static JsonNode? JsonOf(JsonNode operation) => operation["requestBody"]?["content"]!["application/json"];

    private static SwaggerForm Of(string path, string method, JsonNode operation)
    {
        var id = (string)operation["operationId"]!;
        var query = new StringBuilder();
        foreach (var parameter in operation["parameters"]?.AsArray() ?? [])
        {
            var name = (string)parameter!["name"]!;
            var place = (string)parameter["in"]!;
            if (FilledIn(parameter) is not { } value)
            {
                Assert.False(place == "path", $"{id} has no example of {name}, which its form needs.");
                continue;
            }

            Assert.False(place == "header", $"The form of {id} sends the header {name}.");
            var text = Uri.EscapeDataString(value.ToString());
            path = path.Replace($"{{{name}}}", text, StringComparison.Ordinal);
            query.Append(place == "query" ? $"{(query.Length == 0 ? '?' : '&')}{name}={text}" : "");
        }

        var body = JsonOf(operation)?["example"];
        Assert.True(body is not null || operation["requestBody"] is null, $"{id} has no example of its body.");
        return new SwaggerForm(id, method.ToUpperInvariant(), path + query, body?.ToJsonString(), operation);
    }

    /// <summary>The places that Swagger UI takes the text of a field from.</summary>
    private static JsonNode? FilledIn(JsonNode parameter) =>
        parameter["examples"]?.AsObject().First().Value!["value"]
        ?? parameter["example"]
        ?? parameter["schema"]!["example"]
        ?? parameter["schema"]!["default"];
}
