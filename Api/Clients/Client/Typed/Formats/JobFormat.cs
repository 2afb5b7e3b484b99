using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Converts objects to the meta of jobs, and back. The jobs of grains add members to this plain JSON.
/// </summary>
internal class JobFormat<T>(JsonTypeInfo<T> json, JobDataReport report)
{
    /// <summary>The service whose jobs this process schedules and runs; null if jobs have no owner.</summary>
    public virtual string? Owner => null;

    protected JsonTypeInfo<T> Json => json;

    public virtual string Write(T data)
    {
        var meta = JsonSerializer.Serialize(data, json);
        DerivedValues.Check(data, json, report);
        return meta;
    }

    /// <param name="meta">The stored JSON.</param>
    /// <param name="requireFit">Whether a member that seems to be renamed is an error.</param>
    /// <exception cref="JsonException">The data does not fit the type.</exception>
    public virtual T? Read(string meta, bool requireFit) => StoredJson.Read(meta, json, requireFit ? report : null);

    /// <summary>Returns the service that owns a job, if it is not <see cref="Owner"/>; otherwise null.</summary>
    public virtual string? FindOtherOwner(string? meta) => null;

    /// <summary>Returns a meta without added members, as the release 0.2.0 and processes without an owner write it.
    /// </summary>
    public virtual string ToPlain(string meta) => meta;
}
