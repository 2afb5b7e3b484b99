using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Converts objects to the meta of jobs, and back. The jobs of grains add members to this plain JSON.
/// </summary>
internal class JobFormat<T>(JsonTypeInfo<T> json, JobDataReport report)
{
    private bool? _hasEnums;

    /// <summary>The service whose jobs this process schedules and runs; null if jobs have no owner.</summary>
    public virtual string? Owner => null;

    /// <summary>Returns the contract from before <c>UseJson</c>; null if the type has always had this one.</summary>
    public Func<JsonTypeInfo<T>>? FormerJson { get; init; }

    /// <summary>Whether jobs also keep the members that their JSON loses.</summary>
    public virtual bool KeepsAllMembers => false;

    protected JsonTypeInfo<T> Json => json;

    protected JobDataReport Report => report;

    /// <summary>Returns the meta of a job. It reads the meta back as a handler would, and compares the result.
    /// </summary>
    /// <exception cref="ArgumentException">The job is too large.</exception>
    /// <exception cref="InvalidOperationException">The <see cref="JobDataReport"/> refuses the job.</exception>
    public virtual string Write(T data)
    {
        var meta = Serialize(data);
        var isRead = TryReadBack(meta, out var copy);
        foreach (var loss in isRead ? ValueLosses.Find(data, copy, json) : ValueLosses.FindInJob(data, json))
        {
            report.OnLoss(loss);
        }

        return meta;
    }

    /// <summary>Returns the plain JSON of a job, without checking it for losses.</summary>
    /// <exception cref="ArgumentException">The job is too large.</exception>
    public string Serialize(T data)
    {
        var text = MetaText.Serialize(data, json);
        _hasEnums ??= EnumForms.OccurIn(json);
        return MetaText.Fit(_hasEnums.Value ? EnumForms.ToStored(text, json) : text);
    }

    /// <param name="meta">The stored JSON.</param>
    /// <param name="requireFit">Whether a member that is missing, or seems to be renamed, is an error.</param>
    /// <exception cref="JsonException">The data does not fit the type.</exception>
    public virtual T? Read(string meta, bool requireFit)
    {
        try
        {
            return StoredJson.Read(meta, json, requireFit ? Fit.Whole : Fit.Any);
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

    /// <summary>Returns whether the job with an id may belong to another service or recipient.</summary>
    public virtual bool MayBeOfOthers(string? id) => false;

    /// <summary>Checks that a job or a schedule may replace the stored one with its id.</summary>
    /// <exception cref="InvalidOperationException">The stored one is for another recipient.</exception>
    public virtual void RequireSameRecipient(string id, string storedMeta, string meta)
    {
    }

    /// <summary>Returns the metas with which other releases and processes store the same job. They may repeat.
    /// </summary>
    public virtual IEnumerable<string> FormsOf(string meta)
    {
        yield return EnumForms.ToNumbers(meta, json);
        yield return EnumForms.ToNames(meta, json);
    }

    /// <returns>False if the job cannot be read here, but another program may be able to read it.</returns>
    /// <exception cref="InvalidOperationException">The <see cref="JobDataReport"/> refuses the job.</exception>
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
        try
        {
            data = StoredJson.Read(meta, FormerJson!(), Fit.Exact);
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
