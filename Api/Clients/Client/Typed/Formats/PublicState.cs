using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace TimeMachine.Client;

/// <summary>The data of an object whose members no contract lists: its public fields, and its public properties that
/// are not computed.</summary>
internal static class PublicState
{
    private const BindingFlags Public = BindingFlags.Instance | BindingFlags.Public;
    private const string MayBeTrimmed = "A member that trimming has removed is only not compared.";

    private static readonly ConcurrentDictionary<Type, (MemberInfo, Func<object, object?>)[]> Members = new();

    /// <summary>Stands for the value of a getter that throws.</summary>
    public static object Unknown { get; } = new();

    public static (MemberInfo Member, Func<object, object?> Get)[] MembersOf(Type type) =>
        Members.GetOrAdd(type, FindMembers);

    /// <summary>Returns a member's value. If its getter throws, that is <see cref="Unknown"/>.</summary>
    public static object? Read(Func<object, object?> get, object owner)
    {
        try
        {
            return get(owner);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return Unknown;
        }
    }

    public static bool AreEqual(object value, object copy) => (value, copy) switch
    {
        (DateTime time, DateTime other) => time == other || time.ToUniversalTime() == other.ToUniversalTime(),
        (byte[] bytes, byte[] other) => bytes.AsSpan().SequenceEqual(other),
        _ => value.Equals(copy),
    };

    /// <summary>Returns whether <c>Equals</c> is the only way to compare a value, as for a number or a time.</summary>
    public static bool IsOneValue(object value) => value is IComparable or Uri && MembersOf(value.GetType()) is [];

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = MayBeTrimmed)]
    private static (MemberInfo, Func<object, object?>)[] FindMembers(Type type)
    {
        var fields = type.GetFields(Public).Where(IsData)
            .Select(static field => ((MemberInfo)field, (Func<object, object?>)field.GetValue));
        var properties = type.GetProperties(Public).Where(property => IsData(property) && IsStored(property))
            .Select(static property => ((MemberInfo)property, (Func<object, object?>)property.GetValue));
        return [.. fields, .. properties];
    }

    /// <summary>The members of .NET's own types, such as a list's capacity, are not the application's data.</summary>
    private static bool IsData(MemberInfo member) =>
        !member.IsDefined(typeof(JsonIgnoreAttribute))
        && member.DeclaringType!.Namespace?.Split('.')[0] != nameof(System);

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = MayBeTrimmed)]
    private static bool IsStored(PropertyInfo property) =>
        property.GetMethod is { IsPublic: true }
        && property.GetIndexParameters().Length == 0
        && (property.SetMethod is { IsPublic: true }
            || property.DeclaringType!.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
                .Any(field => field.Name == $"<{property.Name}>k__BackingField"));
}
