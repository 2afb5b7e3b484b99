using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Matches the members of one stored object with those of today's type.</summary>
internal sealed class MemberMatch
{
    private readonly Dictionary<string, JsonElement> _unknown = [];
    private readonly Dictionary<string, JsonPropertyInfo> _known = [];
    private readonly JsonDerivedType? _derived;

    public MemberMatch(JsonElement stored, JsonTypeInfo declared)
    {
        Stored = stored;
        Declared = declared;
        _derived = FindDerived();
        Contract = Contracts.Of(_derived?.DerivedType, declared.Options) ?? declared;
        foreach (var member in stored.EnumerateObject())
        {
            _unknown[member.Name] = member.Value;
        }

        // A former name comes before a getter that has kept this name.
        var members = Contract.Properties.Where(static member => !member.IsExtensionData).ToList();
        Missing.AddRange(members.Where(member => Contracts.IsRead(member, Contract)));
        var computed = members.Except(Missing).ToList();
        Missing.RemoveAll(member => TryMatch(member, member.Name));
        computed.RemoveAll(member => !IsFormerName(member.Name) && TryMatch(member, member.Name));
        Missing.RemoveAll(member => TryMatch(member, FindAlike([member.Name])));
        Missing.RemoveAll(member => TryMatch(member, FindAlike(FormerNamesOf(member))));
        computed.RemoveAll(member => TryMatch(member, FindAlike([member.Name, .. FormerNamesOf(member)])));
        Missing.RemoveAll(static member => member.Get is null);
        if (_unknown.Count > 0 && !Contract.Properties.Any(static member => member.IsExtensionData))
        {
            Stray = _unknown.FirstOrDefault(member => IsData(member.Key, member.Value)).Key;
        }
    }

    public JsonElement Stored { get; }

    public JsonTypeInfo Declared { get; }

    /// <summary>The contract of the object's own type, which may be derived from the declared one.</summary>
    public JsonTypeInfo Contract { get; }

    /// <summary>The members that the type stores and reads, but that the object lacks.</summary>
    public List<JsonPropertyInfo> Missing { get; } = [];

    /// <summary>The name of the first stored value that the type has no use for; null if there is none.</summary>
    public string? Stray { get; }

    private string? DiscriminatorName => Declared.PolymorphismOptions?.TypeDiscriminatorPropertyName;

    private string TypeName => Contracts.NameOf(Contract.Type);

    /// <summary>Returns the member that gets a stored value; null if there is none.</summary>
    public JsonPropertyInfo? Find(string storedName) => _known.GetValueOrDefault(storedName);

    /// <summary>Returns today's discriminator if a stored member is a former one; otherwise null.</summary>
    public string? FindNewDiscriminator(JsonProperty stored) =>
        _derived?.TypeDiscriminator is string name && stored.Name == DiscriminatorName
        && name != stored.Value.ToString()
            ? name
            : null;

    public string DescribeRequired(JsonPropertyInfo member) =>
        $"The stored job lacks '{member.Name}' of {TypeName}. If the member is optional, declare it with ? or give it "
        + "a default value in the constructor.";

    public string DescribeRename(string stray) =>
        $"The stored job lacks '{Missing[0].Name}' of {TypeName}, and has the unknown member '{stray}'. After a "
        + $"rename, put [FormerName(\"{stray}\")] on {Contracts.NameOf(Missing[0])}. "
        + $"Otherwise put [RemovedMember(\"{stray}\")] on the type.";

    /// <summary>Finds a stored value whose name now belongs to an ignored member, or to a getter that returns a missing
    /// member instead. Other getters may change by themselves, as with the time.</summary>
    /// <param name="read">Reads the object.</param>
    /// <returns>The stored name; null if there is none.</returns>
    public string? FindChangedGetter(Func<object?> read)
    {
        var computed = Stored.EnumerateObject()
            .Where(stored => Find(stored.Name) is { } member && !Contracts.IsRead(member, Contract))
            .Where(stored => IsData(stored.Name, stored.Value)).Select(static stored => stored.Name).ToList();
        if (computed.Count == 0)
        {
            return null;
        }

        using var old = JsonDocument.Parse(EnumForms.ToNames(Stored.GetRawText(), Declared));
        using var now = JsonDocument.Parse(EnumForms.ToNames(JsonSerializer.Serialize(read(), Declared), Declared));
        return computed.Find(name => !now.RootElement.TryGetProperty(_known[name].Name, out var value)
            || (!JsonElement.DeepEquals(value, old.RootElement.GetProperty(name)) && IsOfMissingMember(value)));

        bool IsOfMissingMember(JsonElement value) => Missing.Exists(member =>
            now.RootElement.TryGetProperty(member.Name, out var own) && JsonElement.DeepEquals(value, own));
    }

    public string DescribeMove(MemberMatch other) =>
        $"The stored job lacks '{Missing[0].Name}' of {TypeName}, and has the unknown member '{other.Stray}' in "
        + $"{other.TypeName}. After a move, keep the old member until its jobs have run. "
        + $"Otherwise put [RemovedMember(\"{other.Stray}\")] on {other.TypeName}.";

    private JsonDerivedType? FindDerived()
    {
        if (DiscriminatorName is null || !Stored.TryGetProperty(DiscriminatorName, out var value))
        {
            return null;
        }

        var name = value.ToString();
        var types = Declared.PolymorphismOptions!.DerivedTypes;
        var current = types.Where(type => type.TypeDiscriminator?.ToString() == name);
        var former = types.Where(type => Contracts.FormerNamesOf(type.DerivedType).Contains(name));
        return current.Concat(former).Select(static type => (JsonDerivedType?)type).FirstOrDefault();
    }

    private bool TryMatch(JsonPropertyInfo member, string? storedName) =>
        storedName is not null && _unknown.Remove(storedName) && _known.TryAdd(storedName, member);

    private bool IsFormerName(string name) =>
        Missing.SelectMany(FormerNamesOf).Any(former => Contracts.AreAlike(former, name));

    private string? FindAlike(IEnumerable<string> names) =>
        _unknown.Keys.FirstOrDefault(stored => names.Any(name => Contracts.AreAlike(name, stored)));

    private static IEnumerable<string> FormerNamesOf(JsonPropertyInfo member) =>
        Contracts.FormerNamesOf(member.AttributeProvider)
            .Concat(Contracts.FormerNamesOf(member.AssociatedParameter?.AttributeProvider));

    private bool IsData(string name, JsonElement value) =>
        value.ValueKind != JsonValueKind.Null
        && name != DiscriminatorName
        && !name.StartsWith('$')
        && !Contract.Type.GetCustomAttributes<RemovedMemberAttribute>()
            .Any(gone => Contracts.AreAlike(gone.Name, name));
}
