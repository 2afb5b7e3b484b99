using System.Buffers;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Access;

/// <summary>Marks a change whose response describes stored data. A key without the scope <c>read</c> gets only the
/// listed fields, so a new field stays hidden until it is listed.</summary>
/// <param name="schema">The name of the response in the OpenAPI document, where only these fields are required.</param>
/// <param name="fields">The names of the fields, with spaces between.</param>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class WithoutReadAttribute(string schema, string fields) : Attribute
{
    public string Schema => schema;

    public IReadOnlyList<string> Fields { get; } = fields.Split(' ');

    /// <summary>Removes the details of an error that describe stored data. The version and the state remain, because a
    /// client needs them to resolve a conflict.</summary>
    public static ErrorReply Reduce(ErrorReply error) =>
        error with { Details = error.Details.RemoveRange(["created_at", "unfinished"]) };

    /// <summary>Returns the listed fields of a response, with their values unchanged.</summary>
    public RawJson Reduce<T>(T body, JsonSerializerOptions options)
    {
        var reduced = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(reduced))
        {
            writer.WriteStartObject();
            foreach (var field in JsonSerializer.SerializeToElement(body, options.GetTypeInfo<T>()).EnumerateObject())
            {
                if (Fields.Contains(field.Name))
                {
                    writer.WritePropertyName(field.Name);
                    writer.WriteRawValue(field.Value.GetRawText(), skipInputValidation: true);
                }
            }

            writer.WriteEndObject();
        }

        return new RawJson(reduced.WrittenMemory);
    }
}
