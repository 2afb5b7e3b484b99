using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Matches the members of one stored object with those of today's type.</summary>
internal sealed class MemberMatch
{
    private readonly JsonTypeInfo _contract;
    private readonly Dictionary<string, JsonElement> _unknown = [];
    private readonly Dictionary<string, JsonPropertyInfo> _known = [];
    private readonly List<JsonPropertyInfo> _missing = [];

    public MemberMatch(JsonElement stored, JsonTypeInfo contract)
    {
        _contract = contract;
        foreach (var member in stored.EnumerateObject())
        {
            _unknown[member.Name] = member.Value;
        }

        _missing.AddRange(contract.Properties.Where(static member => !member.IsExtensionData));
        _missing.RemoveAll(member => TryMatch(member, member.Name));
        _missing.RemoveAll(member => TryMatch(member, FindAlike([member.Name])));
        _missing.RemoveAll(member => TryMatch(member, FindAlike(FormerNamesOf(member))));
    }

    /// <summary>Returns the member that gets a stored value; null if there is none.</summary>
    public JsonPropertyInfo? Find(string storedName) => _known.GetValueOrDefault(storedName);

    /// <summary>Looks for the sign of a rename: the object lacks one member, and has an unknown one. Either of the two
    /// alone is only an added or a removed member.</summary>
    /// <param name="discriminator">The name of the member that holds the object's type; null for none.</param>
    /// <param name="report">Gets a rename that is only possible.</param>
    /// <param name="read">Reads the object without this check.</param>
    /// <exception cref="JsonException">The missing member is not optional, or the application refuses losses.
    /// </exception>
    public void RequireFit(string? discriminator, JobDataReport report, Func<object?> read)
    {
        if (_unknown.Count == 0 || _contract.Properties.Any(static member => member.IsExtensionData))
        {
            return;
        }

        var strays = _unknown.Where(stray => stray.Key != discriminator && IsData(stray.Key, stray.Value)).ToList();
        if (report.RefusesUnknownMembers && strays.Count > 0)
        {
            throw new JsonException($"The stored job has the unknown member '{strays[0].Key}'.");
        }

        foreach (var member in _missing.Where(member => strays.Count > 0 && Contracts.IsAssigned(member)))
        {
            var text = Describe(member, strays[0].Key);
            if (report.RefusesLosses || !OptionalMembers.IsOptional(member, _contract, read))
            {
                throw new JsonException(text);
            }

            report.Warn($"{_contract.Type}.{member.Name}", text);
        }
    }

    /// <param name="read">Reads the object without this check.</param>
    /// <exception cref="JsonException">The object lacks a member that is not optional.</exception>
    public void RequireMembers(Func<object?> read)
    {
        // A member without a getter is never stored.
        var stored = _missing.Where(static member => member.Get is not null && Contracts.IsAssigned(member));
        if (stored.FirstOrDefault(member => !OptionalMembers.IsOptional(member, _contract, read)) is { } required)
        {
            throw new JsonException(
                $"The stored job lacks '{required.Name}' of {Contracts.NameOf(_contract.Type)}. If the member is "
                + "optional, declare it with ? or give it a default value in the constructor.");
        }
    }

    private bool TryMatch(JsonPropertyInfo member, string? storedName) =>
        storedName is not null && _unknown.Remove(storedName) && _known.TryAdd(storedName, member);

    private string? FindAlike(IEnumerable<string> names) =>
        _unknown.Keys.FirstOrDefault(stored => names.Any(name => Contracts.AreAlike(name, stored)));

    private static IEnumerable<string> FormerNamesOf(JsonPropertyInfo member) =>
        Contracts.FormerNamesOf(member.AttributeProvider)
            .Concat(Contracts.FormerNamesOf(member.AssociatedParameter?.AttributeProvider));

    private bool IsData(string name, JsonElement value) =>
        value.ValueKind != JsonValueKind.Null
        && !name.StartsWith('$')
        && !_contract.Type.GetCustomAttributes<RemovedMemberAttribute>()
            .Any(gone => Contracts.AreAlike(gone.Name, name));

    private string Describe(JsonPropertyInfo member, string stray) =>
        $"The stored job lacks '{member.Name}' of {Contracts.NameOf(_contract.Type)}, and has the unknown member "
        + $"'{stray}'. After a rename, put [FormerName(\"{stray}\")] on {Contracts.NameOf(member)}. "
        + $"Otherwise put [RemovedMember(\"{stray}\")] on the type.";
}
