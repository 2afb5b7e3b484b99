using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Api.Json;

/// <summary>The serializer's options. Unknown and repeated fields, numbers in strings and names in another case are
/// refused.</summary>
internal static class StrictOptions
{
    /// <summary>The depth of a meta, and room for the objects around it.</summary>
    public const int DepthMax = Limits.MetaDepthMax + 8;

    public static JsonSerializerOptions For(JsonSerializerContext types) => new(JsonSerializerDefaults.Strict)
    {
        TypeInfoResolver = types.WithAddedModifier(EnforceAttributes)
            .WithAddedModifier(AcceptsResponseAttribute.AddIgnoredFields),
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        MaxDepth = DepthMax,
        Converters = { new JobStateConverter(), new TextConverter(allowed: null) },

        // Text stays readable. The media type and nosniff keep browsers from treating it as a page.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Makes the reader enforce the ranges and allowed values that the OpenAPI document shows.</summary>
    private static void EnforceAttributes(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(property => property.Set is not null))
        {
            var member = (MemberInfo)property.AttributeProvider!;
            if (member.GetCustomAttribute<RangeAttribute>() is { } range)
            {
                property.CustomConverter = new IntegerConverter(range);
            }
            else if (member.GetCustomAttribute<AllowedValuesAttribute>() is { } allowed)
            {
                property.CustomConverter = new TextConverter(allowed);
            }
        }
    }
}
