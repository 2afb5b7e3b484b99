using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Finds the members of a type that would not arrive as they were scheduled. An object's state is in its
/// fields, so each field needs a member that JSON both writes and reads.</summary>
/// <remarks>This needs no job, so it runs at the start. <see cref="ValueLosses"/> checks each job.</remarks>
internal sealed class TypeLosses
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private const string MayBeTrimmed = "A member that trimming has removed is only not reported.";

    private static readonly Type[] Stacks =
        [typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    private readonly HashSet<Type> _seen = [];
    private readonly List<string> _losses = [];

    /// <summary>Returns one sentence for each such member, in the type or in a type that it contains.</summary>
    public static IReadOnlyList<string> Find(JsonTypeInfo contract)
    {
        var finder = new TypeLosses();
        finder.Check(Contracts.OfValues(contract), "The job");
        return finder._losses;
    }

    private void Check(JsonTypeInfo? contract, string place)
    {
        if (contract is null || Contracts.IsOwn(contract.Converter))
        {
            return;
        }

        if (FindLossOfValue(contract) is { } loss)
        {
            _losses.Add($"{place} {loss}.");
        }
        else if (contract.Kind != JsonTypeInfoKind.None && _seen.Add(contract.Type))
        {
            CheckParts(contract, place);
        }
    }

    private static string? FindLossOfValue(JsonTypeInfo contract) => contract switch
    {
        _ when contract.Type == typeof(object) =>
            "is declared as object, and would arrive as a JsonElement: declare its type, or JsonElement",
        { Type.IsGenericType: true } when Stacks.Contains(contract.Type.GetGenericTypeDefinition()) =>
            "is a stack, and would arrive in reverse order: use a list",
        { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null } when !HasConstructor(contract) =>
            $"cannot be read, because {Contracts.NameOf(contract.Type)} has no usable constructor and no "
            + "[JsonDerivedType]: add that, mark a constructor with [JsonConstructor], or pass a converter to UseJson",
        _ => null,
    };

    private static bool HasConstructor(JsonTypeInfo contract) =>
        contract.CreateObject is not null
        || contract.ConstructorAttributeProvider is not null
        || contract.Properties.Any(static member => member.AssociatedParameter is not null);

    private void CheckParts(JsonTypeInfo contract, string place)
    {
        foreach (var derived in contract.PolymorphismOptions?.DerivedTypes ?? [])
        {
            if (derived.TypeDiscriminator is null && derived.DerivedType != contract.Type)
            {
                _losses.Add($"{Contracts.NameOf(derived.DerivedType)} needs a type discriminator to be read back.");
            }

            Check(Contracts.Of(derived.DerivedType, contract.Options), place);
        }

        if (contract.Kind != JsonTypeInfoKind.Object)
        {
            Check(Contracts.Of(contract.ElementType, contract.Options), place);
            return;
        }

        CheckFields(contract);
        foreach (var member in contract.Properties.Where(member => Contracts.IsRead(member, contract)))
        {
            Check(Contracts.Of(member), $"{Contracts.NameOf(contract.Type)}.{Contracts.NameOf(member)}");
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = MayBeTrimmed)]
    private void CheckFields(JsonTypeInfo contract)
    {
        // The derived types of an abstract one are checked with all their fields.
        for (var type = contract.Type; type is not null && !contract.Type.IsAbstract; type = type.BaseType)
        {
            var ignored = type.GetMembers(Declared).Where(IsIgnored).Select(NameOf).ToList();
            foreach (var name in type.GetFields(Declared).Select(NameOf))
            {
                if (!ignored.Exists(other => Contracts.AreAlike(other, name)) && FindLoss(name, contract) is { } loss)
                {
                    _losses.Add($"{Contracts.NameOf(contract.Type)}.{name} {loss}.");
                }
            }
        }
    }

    private static string? FindLoss(string field, JsonTypeInfo contract) =>
        contract.Properties.FirstOrDefault(member => Contracts.AreAlike(Contracts.NameOf(member), field)) switch
        {
            null or { Get: null } =>
                "is not stored, because it is not a public property: make it one, or add [JsonInclude], or "
                + "[JsonIgnore] if it is a cache or if a public property restores it",
            var member when !Contracts.IsRead(member, contract) =>
                "is not read back, because it has no public setter and no parameter in the constructor: give it one "
                + "of them, add [JsonInclude] to a private setter, or [JsonConstructor] to the constructor of a "
                + "struct. Write a constant with =>",
            _ => null,
        };

    private static bool IsIgnored(MemberInfo member) =>
        member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };

    /// <summary>The compiler calls the field of a property <c>&lt;Name&gt;k__BackingField</c>.</summary>
    private static string NameOf(MemberInfo member) => member.Name switch
    {
        ['<', .. var rest] => rest.Split('>')[0],
        ['m', '_', .. var rest] => rest,
        var name => name,
    };
}
