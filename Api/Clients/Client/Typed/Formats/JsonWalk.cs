using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Visits the parts of a job's JSON along its contract, and replaces some of them. All other bytes stay.
/// </summary>
/// <remarks>Other options of the serializer would not do: a contract may be generated, or changed by hand.</remarks>
internal abstract class JsonWalk
{
    private byte[] _json = [];
    private ArrayBufferWriter<byte>? _edited;
    private int _copiedBytes;

    /// <summary>Returns the JSON with its replacements. An object walks only once.</summary>
    protected string Walk(string json, JsonTypeInfo contract)
    {
        _json = Encoding.UTF8.GetBytes(json);
        using var document = JsonDocument.Parse(_json, new() { MaxDepth = contract.Options.MaxDepth });
        Visit(document.RootElement, Contracts.OfValues(contract));
        _edited?.Write(_json.AsSpan(_copiedBytes));
        return _edited is null ? json : Encoding.UTF8.GetString(_edited.WrittenSpan);
    }

    protected abstract void VisitEnum(JsonElement value, EnumNames names);

    protected abstract void VisitEnumKey(JsonProperty entry, EnumNames names);

    protected abstract void VisitObject(MemberMatch match);

    protected void VisitMember(JsonElement value, JsonPropertyInfo member)
    {
        if (EnumNames.Of(member) is { } names)
        {
            VisitEnum(value, names);
        }
        else
        {
            Visit(value, Contracts.Of(member));
        }
    }

    protected void Replace(JsonElement value, string json) => Replace(JsonMarshal.GetRawUtf8Value(value), json);

    protected void Rename(JsonProperty member, string name)
    {
        if (!member.NameEquals(name))
        {
            Replace(JsonMarshal.GetRawUtf8PropertyName(member), JsonEncodedText.Encode(name).Value);
        }
    }

    /// <summary>Adds members at the end of an object.</summary>
    protected void Append(JsonElement owner, IEnumerable<string> members)
    {
        if (string.Join(',', members) is { Length: > 0 } json)
        {
            Replace(JsonMarshal.GetRawUtf8Value(owner)[^1..], $"{(owner.GetPropertyCount() > 0 ? "," : "")}{json}}}");
        }
    }

    protected static string Quote(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    /// <param name="part">A slice of the JSON that begins after the part that was replaced last.</param>
    /// <param name="json">Its replacement.</param>
    private void Replace(ReadOnlySpan<byte> part, string json)
    {
        if (!_json.AsSpan().Overlaps(part, out var start))
        {
            throw new JsonException("A member of the job has an empty name.");
        }

        _edited ??= new();
        _edited.Write(_json.AsSpan(_copiedBytes..start));
        Encoding.UTF8.GetBytes(json, _edited);
        _copiedBytes = start + part.Length;
    }

    private void Visit(JsonElement value, JsonTypeInfo? contract)
    {
        switch (contract?.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Object, JsonValueKind.Object) when !IsReference(value, contract!):
                VisitObject(new MemberMatch(value, contract!));
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                VisitItems(value, Contracts.Of(contract!.ElementType, contract.Options));
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Object) when value.TryGetProperty("$values", out var all):
                Visit(all, contract);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                VisitEntries(value, contract!);
                break;
            case (JsonTypeInfoKind.None, _) when EnumNames.Of(contract) is { } names:
                VisitEnum(value, names);
                break;
        }
    }

    private void VisitItems(JsonElement array, JsonTypeInfo? itemContract)
    {
        foreach (var item in array.EnumerateArray())
        {
            Visit(item, itemContract);
        }
    }

    private void VisitEntries(JsonElement dictionary, JsonTypeInfo contract)
    {
        var keyNames = EnumNames.Of(Contracts.Of(contract.KeyType, contract.Options));
        var valueContract = Contracts.Of(contract.ElementType, contract.Options);
        foreach (var entry in dictionary.EnumerateObject().Where(entry => !IsMetadata(entry.Name, contract)))
        {
            if (keyNames is not null)
            {
                VisitEnumKey(entry, keyNames);
            }

            Visit(entry.Value, valueContract);
        }
    }

    private static bool IsReference(JsonElement value, JsonTypeInfo contract) =>
        contract.Options.ReferenceHandler is not null && value.TryGetProperty("$ref", out _);

    private static bool IsMetadata(string name, JsonTypeInfo contract) =>
        (contract.Options.ReferenceHandler is not null && name is ("$id" or "$ref"))
        || name == contract.PolymorphismOptions?.TypeDiscriminatorPropertyName;
}
