using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Navigates the contracts of System.Text.Json.</summary>
internal static class Contracts
{
    /// <summary>Returns the contract of a type that occurs in another one; null if there is none.</summary>
    public static JsonTypeInfo? Of(Type? type, JsonSerializerOptions options) =>
        type is not null && options.TryGetTypeInfo(type, out var contract) ? OfValues(contract) : null;

    /// <summary>Returns the contract of a member's value; null if a converter of the member decides its form.</summary>
    public static JsonTypeInfo? Of(JsonPropertyInfo member) =>
        member is { CustomConverter: null, IsExtensionData: false } && !IsIgnored(member)
            ? Of(member.PropertyType, member.Options)
            : null;

    /// <summary>Returns the contract of a type's values, which for <c>int?</c> is that of <c>int</c>.</summary>
    public static JsonTypeInfo? OfValues(JsonTypeInfo contract) =>
        Nullable.GetUnderlyingType(contract.Type) is { } inner && !IsOwn(contract.Converter)
            ? Of(inner, contract.Options)
            : contract;

    /// <summary>Returns whether a converter is the application's, and not a part of the serializer.</summary>
    public static bool IsOwn(JsonConverter converter) => converter.GetType().Assembly != typeof(JsonConverter).Assembly;

    public static bool IsNeverWritten(JsonPropertyInfo member) =>
        (member.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonIgnoreAttribute>()
            is { Condition: JsonIgnoreCondition.WhenWriting };

    /// <summary>Returns whether a member gets its stored value, be it by filling the object that it has.</summary>
    public static bool IsRead(JsonPropertyInfo member, JsonTypeInfo owner)
    {
        var handling = member.ObjectCreationHandling
            ?? owner.PreferredPropertyObjectCreationHandling
            ?? owner.Options.PreferredObjectCreationHandling;
        var canBeFilled = !member.PropertyType.IsValueType && member.PropertyType != typeof(string);
        return IsAssigned(member) || (handling == JsonObjectCreationHandling.Populate && canBeFilled);
    }

    public static bool IsIgnored(JsonPropertyInfo member) => member is { Get: null, Set: null };

    public static bool IsAssigned(JsonPropertyInfo member) =>
        member.Set is not null || member.AssociatedParameter is not null;

    /// <summary>Returns the member's name in C#.</summary>
    public static string NameOf(JsonPropertyInfo member) =>
        (member.AttributeProvider as MemberInfo)?.Name ?? member.Name;

    public static string NameOf(Type type) => type.Name.Split('`')[0];

    public static IEnumerable<string> FormerNamesOf(ICustomAttributeProvider? target) =>
        target?.GetCustomAttributes(typeof(FormerNameAttribute), inherit: false)
            .Cast<FormerNameAttribute>().Select(static former => former.Name) ?? [];

    /// <summary>Returns whether two names differ only as the naming policies of JSON make them differ.</summary>
    public static bool AreAlike(string name, string other) =>
        WithoutSeparators(name).Equals(WithoutSeparators(other), StringComparison.OrdinalIgnoreCase);

    private static string WithoutSeparators(string name) => name.Replace("_", "").Replace("-", "");
}
