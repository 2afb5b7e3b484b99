using System.Text;
using System.Text.Json.Serialization.Metadata;
using Orleans.Serialization;

namespace TimeMachine.Orleans;

/// <summary>The meta of a grain's job. It has <c>grain</c> and <c>data</c>, which the release 0.2.0 reads too, and
/// <c>service</c> if it has an owner. If the JSON would not give a grain the same object as a call does, it also has
/// <c>orleans</c>: the data in Orleans' own serialization, as base64.</summary>
internal sealed class GrainJobFormat<T>(
    JsonTypeInfo<GrainJob<T>> json, JobDataReport report, Lazy<Serializer> serializer, string? serviceId)
    : JobFormat<GrainJob<T>>(json, report)
{
    private const int MetaBytesMax = 256 * 1024;
    private const string ServiceMember = "service";
    private const string BinaryMember = "orleans";

    public override string? Owner => serviceId;

    public override string Write(GrainJob<T> data)
    {
        if (TrySerialize(data.Data) is not { } binary)
        {
            return WithOwner(base.Write(data));
        }

        var (plain, copy, isExact) = TryJson(data, binary);
        if (isExact)
        {
            return WithOwner(plain!);
        }

        // A silo of the release 0.2.0 cannot read the text in the place of the data, and so fails the attempt.
        var stub = $$"""{"grain":{{JsonSerializer.Serialize(data.Grain)}},"data":"see '{{BinaryMember}}'"}""";
        var meta = WithBinary(plain ?? stub, binary);
        if (Encoding.UTF8.GetByteCount(meta) > MetaBytesMax)
        {
            // The two forms also differ in harmless ways, such as a shared string. That must not make a job too large.
            meta = IsJsonEnough(data, copy) ? WithOwner(plain!) : WithBinary(stub, binary);
        }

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
        return new GrainJob<T>(Find(stored, "grain")?.GetString()!, data!);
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

    public override string ToPlain(string meta)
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
            plain = JsonSerializer.Serialize(job, Json);
            var copy = JsonSerializer.Deserialize(plain, Json)!;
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
        copy is not null && TypeLosses.Find(Json).Count == 0 && ValueLosses.Find(job, copy, Json).Count == 0;

    private string WithBinary(string meta, byte[] binary) =>
        With(WithOwner(meta), BinaryMember, $"\"{Convert.ToBase64String(binary)}\"");

    private string WithOwner(string meta) =>
        serviceId is null ? meta : With(meta, ServiceMember, JsonSerializer.Serialize(serviceId));

    private static string With(string meta, string name, string value) => $"{meta[..^1]},\"{name}\":{value}}}";

    private static JsonElement? Find(JsonDocument stored, string name) =>
        stored.RootElement is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty(name, out var value)
            ? value
            : null;
}
