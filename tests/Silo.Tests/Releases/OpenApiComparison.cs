using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>Finds the changes between two OpenAPI documents that break a program written against the older one.
/// </summary>
internal sealed class OpenApiComparison(JsonNode released, JsonNode today)
{
    private static readonly string[] LowerLimits = ["minimum", "minLength", "minItems"];
    private static readonly string[] UpperLimits = ["maximum", "maxLength", "maxItems"];
    private readonly List<string> _breaks = [];

    private enum Direction
    {
        Request,
        Response,
    }

    public IEnumerable<string> FindBreaks()
    {
        foreach (var (path, operations) in Members(released["paths"]))
        {
            foreach (var (method, operation) in Members(operations))
            {
                CompareOperation($"{method.ToUpperInvariant()} {path}", operation!, today["paths"]![path]?[method]);
            }
        }

        // The names of schemas become the classes of generated clients.
        foreach (var (name, _) in Members(released["components"]!["schemas"]))
        {
            Require(today["components"]!["schemas"]![name] is not null, $"schema {name} is gone");
        }

        return _breaks.Distinct();
    }

    private void CompareOperation(string place, JsonNode old, JsonNode? now)
    {
        if (!Exists(now, place))
        {
            return;
        }

        Require(JsonNode.DeepEquals(old["operationId"], now["operationId"]), $"{place} has another operationId");
        CompareParameters(place, Parameters(old), Parameters(now));
        Require(
            IsRequired(old["requestBody"]) || !IsRequired(now["requestBody"]), $"{place} body has become required");
        CompareContent($"{place} body", old["requestBody"], now["requestBody"], Direction.Request);
        foreach (var (status, response) in Members(old["responses"]))
        {
            // All operations have the same error body, and "default" stands for the statuses that are not listed.
            var isError = status is not ['2' or '3', _, _];
            var current = now["responses"]![status] ?? (isError ? now["responses"]!["default"] : null);
            if (Exists(current, $"{place} {status}"))
            {
                CompareResponse(isError ? "error" : $"{place} {status}", response!, current);
            }
        }
    }

    private void CompareParameters(string place, Dictionary<string, JsonNode> old, Dictionary<string, JsonNode> now)
    {
        foreach (var (name, parameter) in old)
        {
            CompareSchema(
                $"{place} {name}", parameter["schema"], now.GetValueOrDefault(name)?["schema"], Direction.Request);
        }

        foreach (var name in now.Keys.Where(name => IsRequired(now[name])))
        {
            Require(IsRequired(old.GetValueOrDefault(name)), $"{place} {name} has become required");
        }
    }

    private void CompareResponse(string place, JsonNode old, JsonNode now)
    {
        (old, now) = (Resolve(old), Resolve(now));
        foreach (var (header, _) in Members(old["headers"]))
        {
            Exists(now["headers"]?[header], $"{place} header {header}");
        }

        CompareContent(place, old, now, Direction.Response);
    }

    private void CompareContent(string place, JsonNode? old, JsonNode? now, Direction direction)
    {
        foreach (var (type, content) in Members(old?["content"]))
        {
            // The fields are compared even if the media type has changed.
            var current = now?["content"]?[type];
            Exists(current, $"{place} {type}");
            current ??= Members(now?["content"]).FirstOrDefault().Value;
            CompareSchema(place, content!["schema"], current?["schema"], direction);
        }
    }

    private void CompareSchema(string place, JsonNode? old, JsonNode? now, Direction direction)
    {
        if (old is null || !Exists(now, place))
        {
            return;
        }

        var forms = Forms(now).ToList();
        foreach (var form in Forms(old))
        {
            var type = (string?)form["type"];
            var current = forms.Find(other => type is null || (string?)other["type"] == type);
            if (Exists(current, $"{place} as {type}"))
            {
                CompareValues(place, form, current, direction);
                CompareFields(place, form, current, direction);
                CompareSchema(place + "[]", form["items"], current["items"], direction);
            }
        }
    }

    private void CompareValues(string place, JsonNode old, JsonNode now, Direction direction)
    {
        foreach (var word in now["enum"] is null ? [] : Words(old["enum"]).Except(Words(now["enum"])))
        {
            _breaks.Add($"{place}={word} is gone");
        }

        if (direction == Direction.Response)
        {
            return;
        }

        // A limit that only one document states is not compared: the other one may merely omit it.
        foreach (var limit in LowerLimits.Concat(UpperLimits))
        {
            var growth = (decimal?)now[limit] - (decimal?)old[limit] ?? 0;
            Require(LowerLimits.Contains(limit) ? growth <= 0 : growth >= 0, $"{place} has a stricter {limit}");
        }
    }

    private void CompareFields(string place, JsonNode old, JsonNode now, Direction direction)
    {
        foreach (var (name, field) in Members(old["properties"]))
        {
            CompareSchema($"{place}.{name}", field, now["properties"]?[name], direction);
        }

        var (wasRequired, isRequired) = (Words(old["required"]), Words(now["required"]));
        _breaks.AddRange(direction == Direction.Request
            ? isRequired.Except(wasRequired).Select(name => $"{place}.{name} has become required")
            : wasRequired.Except(isRequired).Select(name => $"{place}.{name} has become optional"));
    }

    private bool Exists([NotNullWhen(true)] JsonNode? node, string place)
    {
        Require(node is not null, $"{place} is gone");
        return node is not null;
    }

    private void Require(bool isKept, string otherwise)
    {
        if (!isKept)
        {
            _breaks.Add(otherwise);
        }
    }

    /// <summary>Returns the alternatives of a schema. The documents use allOf only to wrap a reference.</summary>
    private static IEnumerable<JsonNode> Forms(JsonNode schema)
    {
        schema = Resolve(schema);
        return (schema["oneOf"] ?? schema["anyOf"] ?? schema["allOf"])?.AsArray().SelectMany(form => Forms(form!))
            ?? [schema];
    }

    private static JsonNode Resolve(JsonNode node) => (string?)node["$ref"] is { } reference
        ? reference.Split('/').Skip(1).Aggregate(node.Root, (parent, name) => parent[name]!)
        : node;

    private static Dictionary<string, JsonNode> Parameters(JsonNode operation) =>
        (operation["parameters"]?.AsArray() ?? []).Select(parameter => Resolve(parameter!))
            .ToDictionary(parameter => $"{parameter["in"]} {parameter["name"]}");

    private static bool IsRequired(JsonNode? node) => (bool?)node?["required"] ?? false;

    private static List<string?> Words(JsonNode? array) =>
        [.. (array?.AsArray() ?? []).Select(word => word?.ToString())];

    private static JsonObject Members(JsonNode? node) => node?.AsObject() ?? [];
}
