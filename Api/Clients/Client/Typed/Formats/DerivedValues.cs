using System.Collections;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Finds the objects of a job that JSON would store as their base type. The job's type does not show them.
/// </summary>
internal static class DerivedValues
{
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
            // A sequence that is not a collection may not allow a second enumeration.
            foreach (var item in (value as IDictionary)?.Values ?? value as ICollection ?? Array.Empty<object>())
            {
                Check(item, element, report);
            }
        }
    }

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
