using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace TimeMachine.Client;

/// <summary>Copies the fields of any object.</summary>
internal static class ShallowCopy
{
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    public static extern object Of(object value);

    /// <summary>Returns whether all fields of a type are read-only, and lead to no object but strings. Native AOT hides
    /// fields, so it can prove nothing.</summary>
    public static bool IsNeedless(Type type) => RuntimeFeature.IsDynamicCodeSupported && !type.IsArray
        && FieldsOf(type).All(static field => field.IsInitOnly && IsValue(field.FieldType))
        && (type.BaseType is null || IsNeedless(type.BaseType));

    private static bool IsValue(Type type) => type.IsPrimitive || type == typeof(string)
        || (type.IsValueType && FieldsOf(type).All(static field => IsValue(field.FieldType)));

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A field that is removed has no value.")]
    private static FieldInfo[] FieldsOf(Type type) =>
        type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
}
