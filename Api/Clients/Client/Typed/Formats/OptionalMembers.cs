using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Decides whether a type is prepared for a stored job that lacks one of its members.</summary>
internal static class OptionalMembers
{
    /// <summary>A member is optional if it is declared as nullable, has a default value or an initializer, or if the
    /// serializer itself may leave it out.</summary>
    /// <param name="member">The missing member.</param>
    /// <param name="owner">The type with that member.</param>
    /// <param name="read">Reads the stored object that lacks the member.</param>
    public static bool IsOptional(JsonPropertyInfo member, JsonTypeInfo owner, Func<object?> read) =>
        (member.IsSetNullable && !LacksAnnotations(member))
        || member.AssociatedParameter is { HasDefaultValue: true }
        || member.ShouldSerialize is not null
        || member.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
        || HasInitializer(member, owner, read);

    /// <summary>Without nullable annotations, the serializer takes each reference type for nullable.</summary>
    private static bool LacksAnnotations(JsonPropertyInfo member) => member.AttributeProvider switch
    {
        PropertyInfo property => new NullabilityInfoContext().Create(property).ReadState == NullabilityState.Unknown,
        FieldInfo field => new NullabilityInfoContext().Create(field).ReadState == NullabilityState.Unknown,
        _ => false,
    };

    /// <summary>Only an object shows an initializer: its member has a value, although none was stored.</summary>
    private static bool HasInitializer(JsonPropertyInfo member, JsonTypeInfo owner, Func<object?> read)
    {
        try
        {
            // A generated contract overwrites the initial value of an init-only property.
            var sample = member.AssociatedParameter is { IsMemberInitializer: true } ? Construct(owner) : read();
            return sample is not null && member.Get?.Invoke(sample) is { } value && !IsBlank(value);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The type cannot be created without the member. The caller reports that with the member's name.
            return false;
        }
    }

    private static object? Construct(JsonTypeInfo owner) => owner.ConstructorAttributeProvider is ConstructorInfo known
        ? known.Invoke(new object?[known.GetParameters().Length])
        : null;

    /// <summary>An empty text or list usually only silences the compiler's warning about null.</summary>
    private static bool IsBlank(object value) => value is "" or ICollection { Count: 0 } || IsZero(value);

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "An object of this value type exists.")]
    public static bool IsZero(object value) =>
        value is ValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()));
}
