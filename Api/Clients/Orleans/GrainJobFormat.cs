using System.Text.Json.Serialization.Metadata;
using Orleans.Serialization;

namespace TimeMachine.Orleans;

/// <summary>The meta of a grain's job. It has <c>grain</c> and <c>data</c>, and
/// <c>service</c> if it has an owner. If the JSON would not give a grain the same object as a call does, it also has
/// <c>orleans</c>: the data in Orleans' own serialization, as base64. That form has only the numbers of enums, so
/// <c>enums</c> then lists the number that each stored name had.</summary>
internal sealed class GrainJobFormat<T>(
    JsonTypeInfo<GrainJob<T>> json, JobDataReport report, Lazy<Serializer> serializer, string? serviceId)
    : JobFormat<GrainJob<T>>(json, report)
{
    private const string ServiceMember = "service";
    private const string BinaryMember = "orleans";
    private const string EnumsMember = "enums";

    private readonly string? _deadlinePrefix = serviceId is null ? null : GrainNames.DeadlinePrefixOf(serviceId);
    private IReadOnlyList<string>? _jsonLosses;

    public override string? Owner => serviceId;

    public override bool KeepsAllMembers => serializer.Value.CanSerialize<T>();

    private IReadOnlyList<string> JsonLosses => _jsonLosses ??= TypeLosses.Find(Json);

    public override string Write(GrainJob<T> data)
    {
        if (TrySerialize(data.Data) is not { } binary)
        {
            Report.OnLosses(JsonLosses);
            return MetaText.Fit(WithOwner(base.Write(data)));
        }

        var (plain, copy, isExact) = TryJson(data, binary);
        if (plain is not null && ValueLosses.FindInJob(data, Json).FirstOrDefault(loss => loss.IsOfText) is { } broken)
        {
            Report.OnLoss(broken);
        }

        if (isExact)
        {
            return MetaText.Fit(WithOwner(plain!));
        }

        // The text in the place of the data tells an operator where the data is.
        var stub = $$"""{"grain":{{JsonSerializer.Serialize(data.Grain)}},"data":"see '{{BinaryMember}}'"}""";

        // The two forms also differ in harmless ways, such as a shared string. That must not make a job too large.
        var meta = MetaText.TryFit(WithEnums(WithBinary(plain ?? stub, binary)))
            ?? MetaText.Fit(IsJsonEnough(data, copy) ? WithOwner(plain!) : WithBinary(stub, binary));
        _ = TryReadBack(meta, out _);
        return meta;
    }

    public override GrainJob<T>? Read(string meta, bool requireFit)
    {
        using var stored = JsonDocument.Parse(meta);
        if (Find(stored, BinaryMember) is not { ValueKind: JsonValueKind.String } binary)
        {
            return base.Read(ToPlain(meta), requireFit);
        }

        var data = serializer.Value.Deserialize<T>(binary.GetBytesFromBase64());
        var job = new GrainJob<T>(Find(stored, "grain")?.GetString()!, data!);
        if (Find(stored, EnumsMember)?.Deserialize<string[]>() is not { } values
            || EnumForms.ValuesIn(meta, Json).IsSubsetOf(values))
        {
            return job;
        }

        return IsJsonEnough(job, TryJson(job, []).Copy)
            ? base.Read(ToPlain(meta), requireFit)
            : throw new JsonException(
                "The job needs Orleans' serialization, which stores enums as numbers, and an enum has changed. "
                + $"Give it these values again: {string.Join("; ", values)}.");
    }

    public override string? FindOtherOwner(string? meta)
    {
        if (meta is null || serviceId is null)
        {
            return null;
        }

        using var stored = JsonDocument.Parse(meta);
        var owner = Find(stored, ServiceMember)?.ToString();
        return string.IsNullOrEmpty(owner) || owner == serviceId ? null : owner;
    }

    public override bool MayBeOfOthers(string? id) => !IsDeadline(id);

    /// <summary>Returns whether an id names this service and a grain, as those of <see cref="GrainDeadlines"/> do.
    /// </summary>
    public bool IsDeadline(string? id) =>
        _deadlinePrefix is not null && id?.StartsWith(_deadlinePrefix, StringComparison.Ordinal) == true;

    public override void RequireSameRecipient(string id, string storedMeta, string meta)
    {
        if (GrainOf(storedMeta) is { } other && other != GrainOf(meta))
        {
            throw new InvalidOperationException(
                $"The id '{id}' belongs to the grain {other}, because all grains share the ids of a job type. "
                + "Put the grain's key into the id, or call this.SetJobAsync, whose names are the grain's own.");
        }
    }

    public override IEnumerable<string> FormsOf(string meta)
    {
        foreach (var form in base.FormsOf(WithoutEnums(meta)))
        {
            yield return WithEnums(form);
            yield return form;
            yield return ToPlain(form);
        }
    }

    /// <summary>Returns a meta without added members, as the release 0.2.0 and processes without an owner write it.
    /// </summary>
    private static string ToPlain(string meta)
    {
        using var stored = JsonDocument.Parse(meta);
        return (Find(stored, "grain"), Find(stored, "data")) is ({ } grain, { } data)
            ? $$"""{"grain":{{grain.GetRawText()}},"data":{{data.GetRawText()}}}"""
            : meta;
    }

    /// <returns>Null if Orleans does not know a type, as in a process that only has a copy of the job's class.
    /// </returns>
    private byte[]? TrySerialize(T data)
    {
        try
        {
            return serializer.Value.SerializeToArray(data);
        }
        catch (CodecNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Writes the JSON, reads it back, and compares the two objects by their bytes in a grain call.</summary>
    private (string? Plain, GrainJob<T>? Copy, bool IsExact) TryJson(GrainJob<T> job, byte[] binary)
    {
        string? plain = null;
        try
        {
            plain = Serialize(job);
            var copy = base.Read(plain, requireFit: false)!;
            return (plain, copy, binary.AsSpan().SequenceEqual(TrySerialize(copy.Data)));
        }
#pragma warning disable CA1031 // A type that is made for Orleans may fail in any way as JSON. Its bytes are stored.
        catch (Exception)
#pragma warning restore CA1031
        {
            return (plain, null, false);
        }
    }

    private bool IsJsonEnough(GrainJob<T> job, GrainJob<T>? copy) =>
        copy is not null && JsonLosses.Count == 0 && ValueLosses.Find(job, copy, Json).Count == 0;

    private string WithBinary(string meta, byte[] binary) =>
        With(WithOwner(meta), BinaryMember, $"\"{Convert.ToBase64String(binary)}\"");

    private string WithEnums(string meta) =>
        Has(meta, BinaryMember) && EnumForms.ValuesIn(meta, Json) is { Count: > 0 } values
            ? With(meta, EnumsMember, JsonSerializer.Serialize(values))
            : meta;

    /// <summary>It is the last member.</summary>
    private static string WithoutEnums(string meta) => Has(meta, EnumsMember)
        ? $"{meta[..meta.LastIndexOf($"\"{EnumsMember}\"", StringComparison.Ordinal)].TrimEnd(',')}}}"
        : meta;

    private string WithOwner(string meta) =>
        serviceId is null ? meta : With(meta, ServiceMember, JsonSerializer.Serialize(serviceId));

    private static string With(string meta, string name, string value) => $"{meta[..^1]},\"{name}\":{value}}}";

    private static string? GrainOf(string meta)
    {
        using var stored = JsonDocument.Parse(meta);
        return Find(stored, "grain")?.ToString();
    }

    private static bool Has(string meta, string name)
    {
        using var stored = JsonDocument.Parse(meta);
        return Find(stored, name) is not null;
    }

    private static JsonElement? Find(JsonDocument stored, string name) =>
        stored.RootElement is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty(name, out var value)
            ? value
            : null;
}
