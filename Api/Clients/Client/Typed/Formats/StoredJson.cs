using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Gives stored JSON the names of today's type, and then lets the type's own contract read it.</summary>
/// <remarks>Other options of the serializer would not do: a contract may be generated, or changed by hand.</remarks>
internal sealed class StoredJson(Utf8JsonWriter writer, JobDataReport? report)
{
    private bool _hasChanged;

    /// <param name="meta">The stored JSON.</param>
    /// <param name="contract">Today's type.</param>
    /// <param name="report">Null to read the data even if a member seems to be renamed.</param>
    /// <exception cref="JsonException">The data does not fit the type.</exception>
    public static T? Read<T>(string meta, JsonTypeInfo<T> contract, JobDataReport? report)
    {
        using var stored = JsonDocument.Parse(meta, new JsonDocumentOptions { MaxDepth = contract.Options.MaxDepth });
        var renamed = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(renamed);
        var copier = new StoredJson(writer, report);
        copier.Copy(stored.RootElement, Contracts.OfValues(contract));
        writer.Flush();
        return copier._hasChanged
            ? JsonSerializer.Deserialize(renamed.WrittenSpan, contract)
            : JsonSerializer.Deserialize(meta, contract);
    }

    private static object? ReadUnchecked(JsonElement stored, JsonTypeInfo contract)
    {
        var renamed = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(renamed);
        new StoredJson(writer, report: null).CopyObject(stored, contract);
        writer.Flush();
        return JsonSerializer.Deserialize(renamed.WrittenSpan, contract);
    }

    private void Copy(JsonElement value, JsonTypeInfo? contract)
    {
        switch (contract?.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Object, JsonValueKind.Object) when !IsReference(value, contract!):
                CopyObject(value, contract!);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                CopyArray(value, Contracts.Of(contract!.ElementType, contract.Options));
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                CopyDictionary(value, Contracts.Of(contract!.ElementType, contract.Options));
                break;
            default:
                writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
                break;
        }
    }

    private static bool IsReference(JsonElement value, JsonTypeInfo contract) =>
        contract.Options.ReferenceHandler is not null && value.TryGetProperty("$ref", out _);

    private void CopyArray(JsonElement array, JsonTypeInfo? itemContract)
    {
        writer.WriteStartArray();
        foreach (var item in array.EnumerateArray())
        {
            Copy(item, itemContract);
        }

        writer.WriteEndArray();
    }

    private void CopyDictionary(JsonElement dictionary, JsonTypeInfo? valueContract)
    {
        writer.WriteStartObject();
        foreach (var entry in dictionary.EnumerateObject())
        {
            writer.WritePropertyName(entry.Name);
            Copy(entry.Value, valueContract);
        }

        writer.WriteEndObject();
    }

    private void CopyObject(JsonElement stored, JsonTypeInfo contract)
    {
        var discriminator = contract.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        var derived = FindDerived(stored, contract.PolymorphismOptions);
        var match = new MemberMatch(stored, Contracts.Of(derived?.DerivedType, contract.Options) ?? contract);
        if (report is not null)
        {
            match.RequireFit(discriminator, report, () => ReadUnchecked(stored, contract));
        }

        if (report is { RequiresMembers: true })
        {
            match.RequireMembers(() => ReadUnchecked(stored, contract));
        }

        writer.WriteStartObject();
        foreach (var value in stored.EnumerateObject())
        {
            if (value.Name == discriminator && derived?.TypeDiscriminator is string typeName)
            {
                _hasChanged |= typeName != value.Value.ToString();
                writer.WriteString(value.Name, typeName);
            }
            else
            {
                CopyMember(value, match.Find(value.Name));
            }
        }

        writer.WriteEndObject();
    }

    private void CopyMember(JsonProperty stored, JsonPropertyInfo? member)
    {
        var name = member?.Name ?? stored.Name;
        _hasChanged |= name != stored.Name;
        writer.WritePropertyName(name);
        Copy(stored.Value, member is not null && Contracts.IsAssigned(member) ? Contracts.Of(member) : null);
    }

    private static JsonDerivedType? FindDerived(JsonElement stored, JsonPolymorphismOptions? polymorphism)
    {
        if (polymorphism is null || !stored.TryGetProperty(polymorphism.TypeDiscriminatorPropertyName, out var value))
        {
            return null;
        }

        var name = value.ToString();
        var current = polymorphism.DerivedTypes.Where(type => type.TypeDiscriminator?.ToString() == name);
        var former = polymorphism.DerivedTypes.Where(type => Contracts.FormerNamesOf(type.DerivedType).Contains(name));
        return current.Concat(former).Select(static type => (JsonDerivedType?)type).FirstOrDefault();
    }
}
