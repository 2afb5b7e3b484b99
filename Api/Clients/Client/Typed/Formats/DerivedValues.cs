using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Finds the objects of a job that JSON would store as their base type. The job's type does not show them.
/// </summary>
internal static class DerivedValues
{
    private const string MayBeTrimmed = "A collection that trimming has changed is only not checked.";

    /// <summary>The value must have been serialized, which proves that it has no cycle.</summary>
    public static void Check(object? value, JsonTypeInfo? contract, JobDataReport report)
    {
        if (value is null || contract is not { Kind: not JsonTypeInfoKind.None, Options.ReferenceHandler: null })
        {
            return;
        }

        if (contract.Kind == JsonTypeInfoKind.Object)
        {
            CheckObject(value, contract, report);
        }
        else if (Contracts.Of(contract.ElementType, contract.Options) is { Kind: not JsonTypeInfoKind.None } element)
        {
            foreach (var item in ItemsOf(value, contract))
            {
                Check(item, element, report);
            }
        }
    }

    /// <summary>A sequence that is not a collection may not allow a second enumeration, so it has no items here.
    /// </summary>
    private static IEnumerable ItemsOf(object value, JsonTypeInfo contract) => value switch
    {
        IDictionary dictionary => dictionary.Values,
        IEnumerable pairs when contract.Kind == JsonTypeInfoKind.Dictionary => pairs.Cast<object>().Select(ValueOf),
        IEnumerable items when items is ICollection || IsGenericCollection(items) => items,
        _ => Array.Empty<object>(),
    };

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = MayBeTrimmed)]
    private static object? ValueOf(object pair) => pair.GetType().GetProperty("Value")?.GetValue(pair);

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = MayBeTrimmed)]
    private static bool IsGenericCollection(object value) => value.GetType().GetInterfaces()
        .Where(static type => type.IsGenericType)
        .Select(static type => type.GetGenericTypeDefinition())
        .Any(static type => type == typeof(ICollection<>) || type == typeof(IReadOnlyCollection<>));

    private static void CheckObject(object value, JsonTypeInfo contract, JobDataReport report)
    {
        var type = value.GetType();
        if (contract.PolymorphismOptions?.DerivedTypes.Any(derived => derived.DerivedType == type) == true)
        {
            contract = Contracts.Of(type, contract.Options) ?? contract;
        }
        else if (type != contract.Type && !contract.Type.IsValueType)
        {
            var stored = Contracts.NameOf(contract.Type);
            report.OnLoss(
                $"A {Contracts.NameOf(type)} is stored as a {stored}, without the members that it adds. "
                + $"List it in a [JsonDerivedType] of {stored}.");
        }

        foreach (var member in contract.Properties.Where(Contracts.IsAssigned))
        {
            if (Contracts.Of(member) is { Kind: not JsonTypeInfoKind.None } inner
                && member.Get?.Invoke(value) is { } part
                && member.ShouldSerialize?.Invoke(value, part) != false)
            {
                Check(part, inner, report);
            }
        }
    }
}
