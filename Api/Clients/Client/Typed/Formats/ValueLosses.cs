using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Compares a job with the copy that was read from its JSON.</summary>
/// <remarks>The contract says which members matter, so computed and ignored ones are left out. A part that has a
/// converter of the application has no contract, and is compared by its <see cref="PublicState"/>.</remarks>
internal sealed class ValueLosses
{
    /// <summary>Deeper parts are not compared. By default, the serializer refuses them.</summary>
    private const int DepthMax = 64;

    private readonly List<ValueLoss> _losses = [];
    private HashSet<object>? _seen;
    private int _depth;
    private bool _hasCopy = true;

    /// <summary>Native AOT hides fields, so <see cref="TypeLosses"/> cannot tell a private setter from a computed
    /// member. The values of such members are then compared too.</summary>
    private bool _areFieldsHidden;

    public static IReadOnlyList<ValueLoss> Find(object? job, object? copy, JsonTypeInfo contract) =>
        Find(job, copy, contract, areFieldsHidden: !RuntimeFeature.IsDynamicCodeSupported);

    public static IReadOnlyList<ValueLoss> Find(object? job, object? copy, JsonTypeInfo contract, bool areFieldsHidden)
    {
        var finder = new ValueLosses { _areFieldsHidden = areFieldsHidden };
        finder.Compare(job, copy, Contracts.OfValues(contract), Place.Job);
        return finder._losses;
    }

    /// <summary>Returns the losses that show without a copy: objects that are stored as their base type, and text that
    /// is not valid.</summary>
    public static IEnumerable<ValueLoss> FindInJob(object? job, JsonTypeInfo contract)
    {
        var finder = new ValueLosses { _hasCopy = false };
        finder.Compare(job, job, Contracts.OfValues(contract), Place.Job);
        return finder._losses.Where(static loss => loss.Member is null);
    }

    /// <param name="value">A part of the job.</param>
    /// <param name="copy">The same part of the copy.</param>
    /// <param name="contract">Null if neither the part's type nor the serializer decides how it is stored.</param>
    /// <param name="place">The member that holds the part.</param>
    private void Compare(object? value, object? copy, JsonTypeInfo? contract, Place place)
    {
        if (_depth == DepthMax || (value == PublicState.Unknown && copy == PublicState.Unknown))
        {
            return;
        }

        if (value == PublicState.Unknown || copy == PublicState.Unknown)
        {
            AddDoubt(place, "its getter has thrown an exception");
            return;
        }

        _depth++;
        try
        {
            CompareKnown(value, copy, contract, place);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            AddDoubt(place, $"it has thrown a {error.GetType().Name}");
        }

        _depth--;
    }

    private void CompareKnown(object? value, object? copy, JsonTypeInfo? contract, Place place)
    {
        var isEmpty = value is null or JsonElement { ValueKind: JsonValueKind.Null }
            && copy is null or "" or ICollection { Count: 0 };
        if (isEmpty || IsSeen(value, contract))
        {
            return;
        }

        if (BrokenText.IsIn(value))
        {
            var text = $"{place} has half a surrogate pair, which UTF-8 cannot store. Cut text between characters, or "
                + "use bytes.";
            _losses.Add(new(text) { IsOfText = true });
        }
        else if (contract is not null && Contracts.IsOwn(contract.Converter))
        {
            Compare(value, copy, contract: null, place with { IsConverted = true });
        }
        else if (value is null || copy is null)
        {
            AddChange(place);
        }
        else if (contract is null)
        {
            CompareState(value, copy, place);
        }
        else
        {
            CompareByContract(value, copy, contract, place);
        }
    }

    /// <summary>Without a handler of references, the serializer has proven that a contract's values have no cycle.
    /// </summary>
    private bool IsSeen(object? value, JsonTypeInfo? contract) =>
        value is not (null or string or ValueType)
        && (contract is null || (contract.Options.ReferenceHandler is not null && !Contracts.IsOwn(contract.Converter)))
        && !(_seen ??= new(ReferenceEqualityComparer.Instance)).Add(value);

    private void CompareByContract(object value, object copy, JsonTypeInfo contract, Place place)
    {
        if (contract.Kind == JsonTypeInfoKind.Object)
        {
            CompareObjects(value, copy, contract, place);
        }
        else if (contract.Kind != JsonTypeInfoKind.None)
        {
            CompareItems(value, copy, Contracts.Of(contract.ElementType, contract.Options), place);

            // JSON has only the items of a collection. An interface promises no more than that.
            if (!contract.Type.IsInterface)
            {
                CompareMembers(value, copy, place);
            }
        }
        else if (contract.Type != typeof(object) && value is not (JsonElement or JsonNode))
        {
            // Raw JSON arrives as it is, and TypeLosses has reported each member of the type object.
            CompareState(value, copy, place);
        }
    }

    private void CompareObjects(object value, object copy, JsonTypeInfo declared, Place place)
    {
        var type = _hasCopy ? copy.GetType() : StoredTypeOf(value, declared);
        if (value.GetType() != type)
        {
            var stored = Contracts.NameOf(type);
            _losses.Add(new(
                $"A {Contracts.NameOf(value.GetType())} is stored as a {stored}, without the members that it adds. "
                + $"List it in a [JsonDerivedType] of {stored}."));
        }

        var contract = type == declared.Type ? declared : Contracts.Of(type, declared.Options) ?? declared;
        if (!contract.Type.IsInstanceOfType(value))
        {
            return;
        }

        foreach (var member in contract.Properties)
        {
            var isRead = Contracts.IsRead(member, contract);
            if (member is not { Get: { } get, IsExtensionData: false } || !(isRead || _areFieldsHidden))
            {
                continue;
            }

            var part = PublicState.Read(get, value);
            var partCopy = PublicState.Read(get, copy);
            var inner = new Place(contract.Type, member.AttributeProvider as MemberInfo, member.Name)
            {
                IsConverted = place.IsConverted || member.CustomConverter is not null,
            };
            if (!IsLeftOut(member, value, part) && (isRead || IsSteady(part, PublicState.Read(get, value))))
            {
                Compare(part, partCopy, Contracts.Of(member), inner);
            }
        }
    }

    /// <summary>A getter that gives a new value each time, such as an age, has no stored state.</summary>
    private static bool IsSteady(object? first, object? second) => Equals(first, second);

    private static Type StoredTypeOf(object value, JsonTypeInfo declared) =>
        declared.PolymorphismOptions?.DerivedTypes.Any(derived => derived.DerivedType == value.GetType()) == true
            ? value.GetType()
            : declared.Type;

    /// <summary>A null or a zero is left out to save space, and must still arrive. Other values are left out on
    /// purpose.</summary>
    private static bool IsLeftOut(JsonPropertyInfo member, object owner, object? value) =>
        member.ShouldSerialize?.Invoke(owner, value) == false
        && ((value is not null && !OptionalMembers.IsZero(value)) || Contracts.IsNeverWritten(member));

    private void CompareItems(object value, object copy, JsonTypeInfo? itemContract, Place place)
    {
        // A default ImmutableArray or ArraySegment cannot be enumerated.
        if (value is ValueType && OptionalMembers.IsZero(value) && OptionalMembers.IsZero(copy))
        {
            return;
        }

        if (ItemPairs.Of(value, copy, itemContract) is not { } pairs)
        {
            AddChange(place);
            return;
        }

        foreach (var (item, itemCopy) in pairs)
        {
            Compare(item, itemCopy, itemContract, place);
        }
    }

    private void CompareState(object value, object copy, Place place)
    {
        if (PublicState.AreEqual(value, copy))
        {
            return;
        }

        if (value is IEnumerable and not string && copy is IEnumerable)
        {
            CompareItems(value, copy, itemContract: null, place);
        }
        else if (value.GetType() != copy.GetType() || PublicState.IsOneValue(value))
        {
            AddChange(place);
            return;
        }

        CompareMembers(value, copy, place);
    }

    private void CompareMembers(object value, object copy, Place place)
    {
        foreach (var (member, get) in PublicState.MembersOf(value.GetType()))
        {
            var inner = new Place(value.GetType(), member, member.Name) { IsConverted = place.IsConverted };
            var part = PublicState.Read(get, value);
            if (member.DeclaringType!.IsInstanceOfType(copy))
            {
                Compare(part, PublicState.Read(get, copy), contract: null, inner);
            }
            else if (part is not null && !OptionalMembers.IsZero(part))
            {
                AddChange(inner);
            }
        }
    }

    private void AddChange(Place place)
    {
        var cause = place.IsConverted
            ? "from its converter"
            : "because it is not stored or not read back in full: make it a plain property with init, or add "
                + "[JsonIgnore]";
        _losses.Add(new($"{place} arrives with another value, {cause}.", $"{place}", place.IsConverted));
    }

    private void AddDoubt(Place place, string cause) =>
        _losses.Add(new($"{place} could not be compared, because {cause}.", $"{place}", IsUnproven: true));

    private readonly record struct Place(Type? Owner, MemberInfo? Member, string Name)
    {
        public static Place Job => new(null, null, "The job");

        public bool IsConverted { get; init; }

        public override string ToString() => Owner is null ? Name : $"{Contracts.NameOf(Owner)}.{Member?.Name ?? Name}";
    }
}

/// <summary>A difference between a job and its copy.</summary>
/// <param name="Text">Names types and members, but no data.</param>
/// <param name="Member">The member that differs; null if the loss is not found by comparing.</param>
/// <param name="IsUnproven">The comparison has failed, or the application's converter made the difference, perhaps
/// on purpose, as by rounding.</param>
internal sealed record ValueLoss(string Text, string? Member = null, bool IsUnproven = false)
{
    /// <summary>Whether the cause is <see cref="BrokenText"/>.</summary>
    public bool IsOfText { get; init; }
}
