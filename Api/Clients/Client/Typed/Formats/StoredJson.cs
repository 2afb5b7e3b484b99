using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Gives stored JSON the form of today's type, and then lets the type's own contract read it.</summary>
internal sealed class StoredJson(Fit fit) : JsonWalk
{
    private MemberMatch? _withMissing;
    private MemberMatch? _withStray;

    /// <exception cref="JsonException">The data does not fit the type.</exception>
    public static T? Read<T>(string meta, JsonTypeInfo<T> contract, Fit fit)
    {
        var walk = new StoredJson(fit);
        var json = walk.Walk(meta, contract);
        return walk is { _withMissing: { } missing, _withStray: { } stray }
            ? throw new JsonException(missing.DescribeMove(stray))
            : JsonSerializer.Deserialize(json, contract);
    }

    protected override void VisitObject(MemberMatch match)
    {
        var initialMembers = fit == Fit.Any ? [] : Check(match);
        foreach (var stored in match.Stored.EnumerateObject())
        {
            if (match.FindNewDiscriminator(stored) is { } discriminator)
            {
                Replace(stored.Value, Quote(discriminator));
            }
            else if (match.Find(stored.Name) is { } member)
            {
                Rename(stored, member.Name);
                if (Contracts.IsRead(member, match.Contract))
                {
                    VisitMember(stored.Value, member);
                }
            }
        }

        Append(match.Stored, initialMembers);
    }

    protected override void VisitEnum(JsonElement value, EnumNames names)
    {
        if (value.ValueKind != JsonValueKind.String)
        {
            return;
        }

        var name = value.GetString()!;
        if (!names.ReadsOnlyNames)
        {
            Replace(value, names.NumberOf(name) ?? throw new JsonException(names.DescribeUnknown(name)));
        }
        else if (names.CurrentNameOf(name) is { } current)
        {
            Replace(value, Quote(current));
        }
    }

    protected override void VisitEnumKey(JsonProperty entry, EnumNames names) =>
        Rename(entry, names.CurrentNameOf(entry.Name) ?? entry.Name);

    /// <summary>A missing member alone may be new, and an unknown one alone may be removed or newer than this program.
    /// Both in one job are the sign of a rename or a move.</summary>
    /// <returns>The JSON of each missing member that would not get its initial value by itself.</returns>
    private List<string> Check(MemberMatch match)
    {
        if (match.Stray is not null && fit == Fit.Exact)
        {
            throw new JsonException($"The stored job has the unknown member '{match.Stray}'.");
        }

        _withStray ??= match.Stray is null ? null : match;
        if (match.Missing.Count == 0)
        {
            return [];
        }

        if ((match.Stray ?? match.FindChangedGetter(ReadAnyway)) is { } stray)
        {
            throw new JsonException(match.DescribeRename(stray));
        }

        _withMissing ??= match;
        var optional = new OptionalMembers(match.Contract, ReadAnyway);
        if (match.Missing.Find(member => !optional.Has(member)) is { } required)
        {
            throw new JsonException(match.DescribeRequired(required));
        }

        return [.. match.Missing.Select(InitialJsonOf).OfType<string>()];

        object? ReadAnyway() => JsonSerializer.Deserialize(
            new StoredJson(Fit.Any).Walk(match.Stored.GetRawText(), match.Declared), match.Declared);

        string? InitialJsonOf(JsonPropertyInfo member) =>
            optional.FindOverwrittenJson(member) is { } json ? $"{Quote(member.Name)}:{json}" : null;
    }
}

/// <summary>How well the members of stored JSON must match those of its type.</summary>
internal enum Fit
{
    /// <summary>A missing member gets its default value.</summary>
    Any,

    /// <summary>Only optional members may be missing, and only if none seems to be renamed.</summary>
    Whole,

    /// <summary>Also, each stored member must be known.</summary>
    Exact,
}
