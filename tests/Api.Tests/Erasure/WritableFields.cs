using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>Derives from the OpenAPI document the operations that change something and their fields of text, and
/// tracks which of them have carried a marker.</summary>
internal sealed class WritableFields
{
    /// <summary>Operations on nodes. A node's name belongs to the operator, and stays in the plan.</summary>
    private const string OfNodes = "cluster";

    private static readonly JsonNode Document = JsonNode.Parse(
        File.ReadAllText(Path.Combine(Repository.Root, "Api", "Documents", "openapi.golden.json")))!;

    /// <summary>Operations that store no text of the request, and that need a real cluster.</summary>
    private static readonly string[] WithoutText = ["recordBackup"];

    /// <summary>Fields whose syntax has no room for a marker.</summary>
    private static readonly string[] Closed =
    [
        "If-Match", "If-None-Match", "Time-Machine-Direct", "Time-Machine-Receipts", "Time-Machine-Worker-Busy",
        "cron", "anchor_local", "dates", "exclude_dates", "time_zone", "closed_dates", "days",
        "OpeningRangeSpec.from", "OpeningRangeSpec.to", "FilterSpec.states", "DatabaseSpec.allow_networks",
        "RestorePage.expire_before", "FillPage.begun_at", "relative",

        // The node has issued these values.
        "lease", "leases", "data",
    ];

    private readonly Markers _markers;
    private readonly List<Operation> _operations = [];

    public WritableFields(Markers markers)
    {
        _markers = markers;
        var paths = Document["paths"]!.AsObject();
        foreach (var (path, methods) in paths.Where(static path => path.Key.Split('/')[1] != OfNodes))
        {
            var writes = methods!.AsObject().Where(static method => method.Key != "get");
            _operations.AddRange(writes.Select(method => new Operation(method.Key, path, method.Value!)));
        }

        foreach (var operation in _operations)
        {
            Unmarked.Add(operation.Id);
            Unmarked.UnionWith(operation.TextParameters);
            Visit(operation.Body, "", value: null, (field, _) => Unmarked.Add(field));
        }

        Unmarked.ExceptWith(WithoutText);
        Unmarked.RemoveWhere(static field => Closed.Contains(field) || Closed.Contains(field.Split('.')[^1]));
    }

    /// <summary>The operations that were not called, and the fields that have had no marker.</summary>
    public SortedSet<string> Unmarked { get; } = new(StringComparer.Ordinal);

    /// <summary>Notes a request that has succeeded.</summary>
    public void Note(string method, string target, string? body, (string Name, string Value)[] headers)
    {
        var path = target.Split('?')[0];
        var operation = _operations.Where(known => known.Matches(method, path)).MinBy(static known => known.SlotCount);
        if (operation is null)
        {
            return;
        }

        var slots = operation.Path.Split('/').Select(static name => name.Trim('{', '}')).Zip(path.Split('/'));
        var query = target.Split('?', '&').Skip(1).Select(static pair => (pair.Split('=')[0], pair));
        Unmarked.Remove(operation.Id);
        foreach (var (name, value) in headers.Concat(slots).Concat(query))
        {
            Mark(name, value);
        }

        Visit(operation.Body, "", JsonNode.Parse(body ?? "null"), (field, value) => Mark(field, value?.ToJsonString()));
    }

    /// <summary>Visits each field of a schema that can hold text, with its part of a value.</summary>
    private static void Visit(JsonNode? schema, string name, JsonNode? value, Action<string, JsonNode?> visit)
    {
        if (schema?["$ref"] is { } reference)
        {
            var type = ((string)reference!).Split('/')[^1];
            Visit(Document["components"]!["schemas"]![type], type, value, visit);
        }
        else if ((schema?["allOf"] ?? schema?["oneOf"]) is JsonArray forms)
        {
            forms.ToList().ForEach(form => Visit(form, name, value, visit));
        }
        else if (schema?["properties"] is JsonObject fields)
        {
            fields.ToList().ForEach(field => Visit(field.Value, $"{name}.{field.Key}", value?[field.Key], visit));
        }
        else if (schema?["items"] is { } item)
        {
            (value?.AsArray().ToList() ?? [null]).ForEach(element => Visit(item, name, element, visit));
        }
        else if (IsText(schema))
        {
            visit(name, value);
        }
    }

    private static bool IsText(JsonNode? schema) => schema is not null && schema["enum"] is null
        && (string?)schema["type"] is not ("integer" or "number" or "boolean")
        && (string?)schema["format"] != "date-time";

    private void Mark(string field, string? value)
    {
        if (_markers.AreIn(value ?? ""))
        {
            Unmarked.Remove(field);
        }
    }

    private sealed record Operation(string Method, string Path, JsonNode Node)
    {
        public string Id => (string)Node["operationId"]!;

        public JsonNode? Body => Node["requestBody"]?["content"]![ApiHost.Json]!["schema"];

        public int SlotCount => Path.Count('{');

        public IEnumerable<string> TextParameters => (Node["parameters"]?.AsArray() ?? [])
            .Where(static parameter => IsText(parameter!["schema"]))
            .Select(static parameter => (string)parameter!["name"]!);

        public bool Matches(string method, string path) => Method.Equals(method, StringComparison.OrdinalIgnoreCase)
            && Regex.IsMatch(path, $"^{Regex.Replace(Path, "{[a-z]+}", "[^/]+")}$");
    }
}
