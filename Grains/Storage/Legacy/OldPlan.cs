using System.Text.Json.Nodes;

namespace TimeMachine.Storage.Legacy;

/// <summary>The plan in SQL as formats 1 and 2 store it: Orleans' JSON, which names the .NET type of each value.
/// </summary>
public static class OldPlan
{
    /// <summary>Returns the JSON without type names and object ids. JSON that has none stays as it is.</summary>
    public static JsonNode? WithoutTypes(JsonNode? node) => node switch
    {
        JsonObject fields when (fields["$values"] ?? fields["$value"]) is { } content => WithoutTypes(content),
        JsonObject fields => new JsonObject(fields
            .Where(static field => !field.Key.StartsWith('$'))
            .Select(static field => KeyValuePair.Create(field.Key, WithoutTypes(field.Value)))),
        JsonArray items => new JsonArray([.. items.Select(WithoutTypes)]),
        _ => node?.DeepClone(),
    };
}
