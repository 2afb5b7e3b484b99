using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>The members that a stored object may lack.</summary>
/// <param name="owner">The object's type.</param>
/// <param name="read">Reads the stored object without any check.</param>
internal sealed class OptionalMembers(JsonTypeInfo owner, Func<object?> read)
{
    /// <summary>A member is optional if it is declared as nullable, has a default value or an initializer, or if the
    /// serializer itself may leave it out.</summary>
    public bool Has(JsonPropertyInfo member) =>
        (member.IsSetNullable && !LacksAnnotations(member))
        || member.AssociatedParameter is { HasDefaultValue: true }
        || !Contracts.IsAssigned(member)
        || MayBeLeftOut(member)
        || (FindInitialValue(member) is { } value && !IsBlank(value) && CanKeepInitialValue(member));

    /// <summary>Returns the initial value of a member if the serializer would overwrite it; otherwise null.</summary>
    public string? FindOverwrittenJson(JsonPropertyInfo member) =>
        IsOverwritten(member) && !MayBeLeftOut(member)
        && Contracts.Of(member) is { } contract && FindInitialValue(member) is { } value
            ? JsonSerializer.Serialize(value, contract)
            : null;

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "An object of this value type exists.")]
    public static bool IsZero(object value) =>
        value is ValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()));

    /// <summary>A generated contract sets each init-only property, also one that the JSON lacks.</summary>
    private static bool IsOverwritten(JsonPropertyInfo member) =>
        member.AssociatedParameter is { IsMemberInitializer: true };

    private static bool CanKeepInitialValue(JsonPropertyInfo member) =>
        !IsOverwritten(member) || Contracts.Of(member) is not null;

    private static bool MayBeLeftOut(JsonPropertyInfo member) =>
        member.ShouldSerialize is not null
        || member.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
        || (member.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull && member.IsSetNullable);

    /// <summary>Without nullable annotations, the serializer takes each reference type for nullable.</summary>
    private static bool LacksAnnotations(JsonPropertyInfo member) => member.AttributeProvider switch
    {
        PropertyInfo property => new NullabilityInfoContext().Create(property).ReadState == NullabilityState.Unknown,
        FieldInfo field => new NullabilityInfoContext().Create(field).ReadState == NullabilityState.Unknown,
        _ => false,
    };

    /// <summary>Only an object shows an initializer: its member has a value, although none was stored.</summary>
    private object? FindInitialValue(JsonPropertyInfo member)
    {
        try
        {
            var sample = IsOverwritten(member) ? ConstructLike(read()!) : read();
            return sample is null ? null : member.Get!(sample);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The type cannot be created without the member. The caller reports that with the member's name.
            return null;
        }
    }

    /// <summary>An initializer may use the parameters of the constructor, so they get their stored values.</summary>
    private object? ConstructLike(object stored)
    {
        var arguments = owner.Properties
            .Where(static member => member.AssociatedParameter is { IsMemberInitializer: false })
            .OrderBy(static member => member.AssociatedParameter!.Position)
            .Select(member => member.Get?.Invoke(stored));
        return (owner.ConstructorAttributeProvider as ConstructorInfo)?.Invoke([.. arguments]);
    }

    /// <summary>An empty text or list usually only silences the compiler's warning about null.</summary>
    private static bool IsBlank(object value) => value is "" or ICollection { Count: 0 } || IsZero(value);
}
