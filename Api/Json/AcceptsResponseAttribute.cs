using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Api.Json;

/// <summary>The request ignores the fields that only a response has, so that the response can be sent back.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class AcceptsResponseAttribute(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] Type response) : Attribute
{
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)]
    public Type Response { get; } = response;

    /// <summary>Supplies the attributes of each ignored field, which hide it from errors and from OpenAPI.</summary>
    [Browsable(false)]
    public static RawJson Ignored => default;

    public static void AddIgnoredFields(JsonTypeInfo request)
    {
        var shown = request.Type.GetCustomAttribute<AcceptsResponseAttribute>()?.Response.GetProperties() ?? [];
        var names = shown.Select(property => JsonNamingPolicy.SnakeCaseLower.ConvertName(property.Name));
        foreach (var name in names.Except(request.Properties.Select(field => field.Name)).ToList())
        {
            request.Properties.Add(JsonMetadataServices.CreatePropertyInfo<RawJson>(request.Options, new()
            {
                DeclaringType = request.Type,
                IsProperty = true,
                IsPublic = true,
                PropertyName = name,
                JsonPropertyName = name,
                AttributeProviderFactory = static () => typeof(AcceptsResponseAttribute).GetProperty(nameof(Ignored))!,
            }));
        }
    }
}
