using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>The names under which the values of an enum are stored. They are those that
/// <see cref="JsonStringEnumConverter"/> writes. Numbers are passed as their JSON.</summary>
internal sealed class EnumNames
{
    private static readonly ConditionalWeakTable<object, EnumNames?> Known = [];

    private readonly Type _type;
    private readonly bool _isFlags;
    private readonly List<Value> _values;

    /// <param name="type">The enum.</param>
    /// <param name="converter">The converter that the application has chosen for it; null for none.</param>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Trimming keeps the fields of enums.")]
    private EnumNames(Type type, Type? converter)
    {
        _type = type;
        _isFlags = type.IsDefined(typeof(FlagsAttribute));
        _values = [.. type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(static field => new Value(
            field.Name,
            field.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name ?? field.Name,
            [.. Contracts.FormerNamesOf(field)]))];
        KeepsNumbers = converter is { IsGenericType: true }
            && converter.GetGenericTypeDefinition() == typeof(JsonNumberEnumConverter<>);
        ReadsOnlyNames = converter is not null && !KeepsNumbers;
    }

    /// <summary>Whether the application has asked for numbers, with <see cref="JsonNumberEnumConverter{T}"/>.</summary>
    public bool KeepsNumbers { get; }

    /// <summary>Whether the application's converter reads the names itself, and may refuse numbers.</summary>
    public bool ReadsOnlyNames { get; }

    /// <summary>Returns null if the type is no enum, or if the application's own code converts it.</summary>
    public static EnumNames? Of(JsonTypeInfo? contract) =>
        contract is { Type.IsEnum: true } ? Known.GetOrAdd(contract, static (_, type) => Create(type), contract) : null;

    /// <summary>Returns null unless the member is an enum with one of the serializer's converters as its attribute.
    /// </summary>
    public static EnumNames? Of(JsonPropertyInfo member) =>
        member.CustomConverter is null ? null : Known.GetOrAdd(member, static (_, known) => Create(known), member);

    /// <summary>Returns null if the number has no name, or has a flag without one.</summary>
    public string? NameOf(string number)
    {
        if (!Enum.TryParse(_type, number, out var value))
        {
            return null;
        }

        var names = FindSingleFlags(value) ?? [.. value.ToString()!.Split(", ")];
        var parts = names.ConvertAll(part => _values.Find(known => known.Name == part));
        return parts.Contains(null) ? null : string.Join(", ", parts.Select(static part => part!.StoredName));
    }

    /// <summary>Returns null if the name is unknown.</summary>
    public string? NumberOf(string name) => Parse(name) is { } parts
        ? Enum.Format(_type, Enum.Parse(_type, string.Join(',', parts.Select(static part => part.Name))), "D")
            .Replace(NumberFormatInfo.CurrentInfo.NegativeSign, "-", StringComparison.Ordinal)
        : null;

    /// <summary>Returns null unless the name is a former one.</summary>
    public string? CurrentNameOf(string name) =>
        PartsOf(name).Any(part => Find(part)?.HasFormerName(part) == true) && Parse(name) is { } parts
            ? string.Join(", ", parts.Select(static part => part.StoredName))
            : null;

    public string DescribeUnknown(string name) =>
        $"The stored job has the value '{name}', which {_type.Name} lacks. Add the value. After a rename, put "
        + $"[FormerName(\"{name}\")] on the new one.";

    private static EnumNames? Create(JsonTypeInfo contract)
    {
        var ofOptions = contract.Options.Converters.FirstOrDefault(converter => converter.CanConvert(contract.Type));
        return Contracts.IsOwn(contract.Converter)
            ? null
            : new(contract.Type, ofOptions?.GetType() ?? ConverterOf(contract.Type));
    }

    private static EnumNames? Create(JsonPropertyInfo member)
    {
        var type = Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType;
        var converter = ConverterOf(member.AttributeProvider as MemberInfo);
        return type.IsEnum && converter?.Assembly == typeof(JsonConverter).Assembly ? new(type, converter) : null;
    }

    private static Type? ConverterOf(MemberInfo? target) =>
        target?.GetCustomAttribute<JsonConverterAttribute>() is { } attribute
            ? attribute.ConverterType ?? attribute.GetType()
            : null;

    /// <summary>A combination such as <c>All</c> may get more flags later, so a job does not store its name.</summary>
    /// <returns>Null unless the value has flags, and each of them has its own name.</returns>
    private List<string>? FindSingleFlags(object value)
    {
        if (!_isFlags || BitsOf(value) is not (> 0 and var bits))
        {
            return null;
        }

        var names = _values.Select(known => (known.Name, Bit: BitsOf(Enum.Parse(_type, known.Name))))
            .Where(flag => ulong.IsPow2(flag.Bit) && (bits & flag.Bit) != 0)
            .DistinctBy(static flag => flag.Bit).OrderBy(static flag => flag.Bit)
            .Select(static flag => flag.Name).ToList();
        return names.Count == (int)ulong.PopCount(bits) ? names : null;
    }

    private ulong BitsOf(object value) =>
        ulong.Parse(Enum.Format(_type, value, "X"), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private List<Value>? Parse(string name)
    {
        var parts = PartsOf(name).Select(Find).ToList();
        return parts.Contains(null) ? null : [.. parts.OfType<Value>()];
    }

    private string[] PartsOf(string name) => _isFlags ? name.Split(',', StringSplitOptions.TrimEntries) : [name];

    /// <summary>Another program, or an earlier converter, may have written the name with a naming policy.</summary>
    private Value? Find(string name) =>
        _values.Find(value => value.StoredName == name)
        ?? _values.Find(value => value.HasFormerName(name))
        ?? _values.Find(value => Contracts.AreAlike(value.Name, name));

    private sealed record Value(string Name, string StoredName, string[] FormerNames)
    {
        public bool HasFormerName(string name) => FormerNames.Any(former => Contracts.AreAlike(former, name));
    }
}
