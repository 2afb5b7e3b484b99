using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Converts the enums in a job's JSON between numbers and names. Keys are names in both forms.</summary>
internal sealed class EnumForms : JsonWalk
{
    private readonly Func<EnumNames, bool> _wantsName;

    /// <summary>Null unless the caller asks for the values.</summary>
    private SortedSet<string>? _values;

    private EnumForms(Func<EnumNames, bool> wantsName) => _wantsName = wantsName;

    /// <summary>Returns whether an enum can occur in the JSON of a type.</summary>
    public static bool OccurIn(JsonTypeInfo contract) => OccurIn(Contracts.OfValues(contract), seen: []);

    /// <summary>Returns the form that a new job gets.</summary>
    public static string ToStored(string json, JsonTypeInfo contract) =>
        new EnumForms(static names => !names.KeepsNumbers).Walk(json, contract);

    public static string ToNames(string json, JsonTypeInfo contract) =>
        new EnumForms(static _ => true).Walk(json, contract);

    public static string ToNumbers(string json, JsonTypeInfo contract) =>
        new EnumForms(static _ => false).Walk(json, contract);

    /// <summary>Returns each name in the JSON with the number that it has today, such as <c>Refund = 1</c>.</summary>
    public static SortedSet<string> ValuesIn(string json, JsonTypeInfo contract)
    {
        var walk = new EnumForms(static _ => true) { _values = new(StringComparer.Ordinal) };
        _ = walk.Walk(json, contract);
        return walk._values;
    }

    protected override void VisitObject(MemberMatch match)
    {
        foreach (var stored in match.Stored.EnumerateObject())
        {
            if (match.Find(stored.Name) is { } member)
            {
                VisitMember(stored.Value, member);
            }
        }
    }

    protected override void VisitEnum(JsonElement value, EnumNames names)
    {
        if (value.ValueKind == JsonValueKind.String)
        {
            Note(value.GetString()!, names);
            if (!_wantsName(names) && names.NumberOf(value.GetString()!) is { } number)
            {
                Replace(value, number);
            }
        }
        else if (value.ValueKind == JsonValueKind.Number && _wantsName(names) && !names.ReadsOnlyNames
            && names.NameOf(value.GetRawText()) is { } name)
        {
            Replace(value, Quote(name));
        }
    }

    protected override void VisitEnumKey(JsonProperty entry, EnumNames names) => Note(entry.Name, names);

    private void Note(string name, EnumNames names) => _values?.Add($"{name} = {names.NumberOf(name)}");

    private static bool OccurIn(JsonTypeInfo? contract, HashSet<Type> seen)
    {
        if (contract is null || !seen.Add(contract.Type))
        {
            return false;
        }

        var parts = (contract.PolymorphismOptions?.DerivedTypes ?? []).Select(static derived => derived.DerivedType)
            .Concat([contract.ElementType, contract.KeyType]);
        return contract.Type.IsEnum
            || parts.Any(part => OccurIn(Contracts.Of(part, contract.Options), seen))
            || contract.Properties.Any(member => EnumNames.Of(member) is not null
                || OccurIn(Contracts.Of(member), seen));
    }
}
