namespace TimeMachine.EntityFrameworkCore;

/// <summary>A row of the outbox: a change that has not reached the cluster yet. Query the rows to watch the outbox.
/// </summary>
/// <remarks>The class is not sealed, because lazy-loading proxies derive from every entity of a model.</remarks>
public class OutboxEntry
{
    internal const int NameLengthMax = 256;
    internal const int ErrorLengthMax = 1_000;

    /// <summary>Orders the entries of one job, and those of one lane that have the same trigger time.</summary>
    public long Id { get; init; }

    /// <summary>The job's collection.</summary>
    public required string Collection { get; init; }

    /// <summary>The job's id. The relay may add the tenant to it.</summary>
    public required string JobId { get; init; }

    /// <summary>The id of the job's route; null for a cancel.</summary>
    public string? Route { get; init; }

    /// <summary>The job's data as JSON; null for a cancel.</summary>
    public string? Meta { get; init; }

    /// <summary>The job's tags, such as <c>customer=7,region=eu</c>, and the limits of its lane; null for none.
    /// </summary>
    public string? Tags { get; init; }

    /// <summary>When the job is due, in ms since 1970; null for a cancel.</summary>
    public long? TriggerTimeMs { get; init; }

    /// <summary>The W3C trace in which the job was scheduled; null for none.</summary>
    public string? TraceParent { get; init; }

    /// <summary>No relay takes the entry before this time, in ms since 1970.</summary>
    public long NextTryAtMs { get; init; }

    /// <summary>How often a relay has taken the entry.</summary>
    public int TryCount { get; init; }

    /// <summary>Why the last try failed; null if none has.</summary>
    public string? LastError { get; init; }

    internal OutboxEntry WithTags(string? tags) => new()
    {
        Id = Id,
        Collection = Collection,
        JobId = JobId,
        Route = Route,
        Meta = Meta,
        Tags = tags,
        TriggerTimeMs = TriggerTimeMs,
        TraceParent = TraceParent,
        NextTryAtMs = NextTryAtMs,
        TryCount = TryCount,
        LastError = LastError,
    };
}
