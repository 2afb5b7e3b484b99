using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Converts objects to the meta of jobs, and back. The jobs of grains add members to this plain JSON.
/// </summary>
internal class JobFormat<T>(JsonTypeInfo<T> json, JobDataReport report)
{
    /// <summary>The service whose jobs this process schedules and runs; null if jobs have no owner.</summary>
    public virtual string? Owner => null;

    /// <summary>Returns the contract from before <c>UseJson</c>; null if the type has always had this one.</summary>
    public Func<JsonTypeInfo<T>>? FormerJson { get; init; }

    protected JsonTypeInfo<T> Json => json;

    /// <summary>Returns the meta of a job. It reads the meta back as a handler would, and compares the result.
    /// </summary>
    /// <exception cref="InvalidOperationException">The <see cref="JobDataReport"/> refuses the job.</exception>
    public virtual string Write(T data)
    {
        var meta = JsonSerializer.Serialize(data, json);
        var isRead = TryReadBack(meta, out var copy);
        foreach (var loss in isRead ? ValueLosses.Find(data, copy, json) : ValueLosses.FindDerived(data, json))
        {
            report.OnLoss(loss);
        }

        return meta;
    }

    /// <param name="meta">The stored JSON.</param>
    /// <param name="requireFit">Whether a member that seems to be renamed is an error.</param>
    /// <exception cref="JsonException">The data does not fit the type.</exception>
    public virtual T? Read(string meta, bool requireFit)
    {
        try
        {
            return StoredJson.Read(meta, json, requireFit ? report : null);
        }
        catch (Exception error) when (error is not OutOfMemoryException && FormerJson is not null)
        {
            if (TryReadFormer(meta, out var data))
            {
                return data;
            }

            throw;
        }
    }

    /// <summary>Returns the service that owns a job, if it is not <see cref="Owner"/>; otherwise null.</summary>
    public virtual string? FindOtherOwner(string? meta) => null;

    /// <summary>Returns a meta without added members, as the release 0.2.0 and processes without an owner write it.
    /// </summary>
    public virtual string ToPlain(string meta) => meta;

    /// <returns>False if the job cannot be read here, but another program may be able to read it.</returns>
    /// <inheritdoc cref="Write" path="/exception"/>
    protected bool TryReadBack(string meta, out T? copy)
    {
        try
        {
            copy = Read(meta, requireFit: true) ?? throw new JsonException("It is read as null.");
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            report.OnUnreadable(json, error);
            copy = default;
            return false;
        }
    }

    /// <summary>The former contract must know each stored member. Otherwise it would also accept a newer job, and drop
    /// what only the application's options can read.</summary>
    private bool TryReadFormer(string meta, out T? data)
    {
        var strict = new JobDataReport(collection: "", log: null, refusesLosses: true)
        {
            RequiresMembers = report.RequiresMembers,
            RefusesUnknownMembers = true,
        };
        try
        {
            data = StoredJson.Read(meta, FormerJson!(), strict);
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The caller throws the error of today's contract.
            data = default;
            return false;
        }
    }
}
