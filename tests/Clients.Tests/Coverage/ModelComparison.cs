using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Clients.Tests.Coverage;

/// <summary>Compares schemas with the client's types, and with the types of their fields, in both directions.</summary>
internal sealed class ModelComparison
{
    private static readonly JsonSerializerContext[] Contexts =
        [ConnectionJson.Default, ClientJson.Default, WorkerJson.Default];

    /// <summary>For each type, whether some schema has each of its properties. A type may serve several schemas.
    /// </summary>
    private readonly Dictionary<(Type Model, string Name), bool> _isDocumented = [];
    private readonly List<Difference> _differences = [];

    public IEnumerable<Difference> Differences => _differences.Distinct().Concat(
        from property in _isDocumented
        where !property.Value
        select new Difference(
            $"{property.Key.Model.Name} has {property.Key.Name}",
            "No schema has this field. Correct the property's name in JSON, or update the golden document."));

    public void Compare(JsonNode reference, Type type, string place)
    {
        var context = Contexts.First(one => one.GetTypeInfo(type) is not null);
        Compare(reference, ModelOf(type, context.Options), place, converter: null);
    }

    private static JsonTypeInfo ModelOf(Type type, JsonSerializerOptions options) =>
        options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);

    private void Compare(JsonNode reference, JsonTypeInfo model, string place, JsonConverter? converter)
    {
        var (name, schema) = RestDocument.Resolve(reference);
        if (model.Type == typeof(StoredRoute))
        {
            CompareFields(name!, schema, [ClientJson.Default.RouteHead, ClientJson.Default.RouteSpec]);
        }
        else if (converter is null && model.Kind == JsonTypeInfoKind.Object && name is not null)
        {
            CompareFields(name, schema, [model]);
        }
        else if (model.Kind == JsonTypeInfoKind.Enumerable && schema["items"] is { } items)
        {
            Compare(items, ModelOf(model.ElementType!, model.Options), place, converter: null);
        }
        else
        {
            CompareValues(schema, model, place, converter);
        }
    }

    /// <summary>Computed and ignored properties are no fields.</summary>
    private static bool IsField(JsonPropertyInfo property) =>
        property.Set is not null || property.AssociatedParameter is not null;

    private void CompareFields(string name, JsonNode schema, JsonTypeInfo[] models)
    {
        var fields = RestDocument.FieldsOf(schema);
        var properties = models.SelectMany(model => model.Properties.Where(IsField), (model, one) => (model, one));
        foreach (var (model, property) in properties)
        {
            var key = (model.Type, property.Name);
            var isFreeText = schema["additionalProperties"] is JsonObject;
            _isDocumented[key] = _isDocumented.GetValueOrDefault(key) || isFreeText || fields.ContainsKey(key.Name);
        }

        foreach (var (field, value) in fields)
        {
            if (properties.Select(pair => pair.one).FirstOrDefault(one => one.Name == field) is { } property)
            {
                var model = ModelOf(property.PropertyType, property.Options);
                Compare(value!, model, $"{name}.{field}", property.CustomConverter);
            }
            else
            {
                var remedy = $"Add an init property with the JSON name \"{field}\" to {models[^1].Type.Name} in "
                    + $"Api/Clients/Client. Do not add a positional parameter. It means: {value!["description"]}";
                _differences.Add(new Difference($"{name}.{field}", remedy));
            }
        }
    }

    private void CompareValues(JsonNode schema, JsonTypeInfo model, string place, JsonConverter? converter)
    {
        var type = model.Type;
        var options = model.Options;
        if (converter is not null)
        {
            options = new JsonSerializerOptions(options);
            options.Converters.Insert(0, converter);
        }

        // The document does not list the words of each enum.
        JsonNode[] samples = type.IsEnum ? [] : [RestDocument.SampleOf(schema)];
        foreach (var value in schema["enum"]?.AsArray().OfType<JsonNode>() ?? samples)
        {
            try
            {
                value.Deserialize(type, options);
            }
            catch (JsonException)
            {
                var remedy = $"{type.Name} cannot hold this value. Add it to the enum, or change the property's type.";
                _differences.Add(new Difference($"{place} = {value.ToJsonString()}", remedy));
            }
        }
    }
}

/// <summary>A difference between the client and the document, and how to remove it.</summary>
internal sealed record Difference(string Name, string Remedy);
