namespace TimeMachine.Core.Jobs;

/// <summary>Limits of a vnode's applied state. All replicas of a cluster must share them.</summary>
public sealed record JobOptions
{
    /// <summary>The most unfinished jobs of a vnode; more creates are refused with VNodeFull.</summary>
    public long LiveJobsMax { get; init; } = 20_000_000;

    /// <summary>The most jobs, including readable finished ones; more creates are refused with VNodeFull.</summary>
    public long RowsMax { get; init; } = 40_000_000;

    /// <summary>The most uncompressed bytes of those jobs' rows; more creates are refused with VNodeFull.</summary>
    public long BytesMax { get; init; } = 64L * 1024 * 1024 * 1024;

    /// <summary>The most routes with unfinished jobs, and the most remembered deleted routes; more are refused with
    /// VNodeFull. It exceeds a cluster's routes, so no database can reach it.</summary>
    public int RoutesMax { get; init; } = 1_000_000;

    /// <summary>The most open claims; more are refused with Overloaded. It is twice a node's limit, because a new
    /// leader inherits the claims of the old one.</summary>
    public int ClaimsMax { get; init; } = 8_192;

    /// <summary>The number of newest attempts in a job's history: 1 to 1,024.</summary>
    public int AttemptsKept { get; init; } = 16;

    /// <summary>The most idempotency keys that a job remembers, 8 to 1,024; more are refused with
    /// TooManyRequests.</summary>
    public int RequestsMax { get; init; } = 64;

    /// <summary>Cancels may exceed that limit by this number, so a job that was changed often can be stopped.</summary>
    public const int CancelsReserve = 8;

    /// <summary>The most requests without a key that a job remembers, 1 to 512. It then forgets the oldest.</summary>
    public int DrawnMax { get; init; } = 64;

    /// <summary>How long it remembers them, in ms of the log clock. Routers must stop repeating sooner.</summary>
    public long DrawnAgeMs { get; init; } = 10_000;

    /// <summary>How long a job keeps the mark of forgotten requests, in ms of the log clock. It must exceed the longest
    /// delay of a network.</summary>
    public long MarkAgeMs { get; init; } = 3_600_000;

    /// <summary>The minimum time for which an idempotency key is kept, in ms of the log clock.</summary>
    public long RequestAgeMs { get; init; } = 60_000;

    /// <summary>An idempotency key is also kept until this many newer ones exist.</summary>
    public int RequestsNewerMin { get; init; } = 4;

    /// <summary>The longest time from a claim's command to its job's due time, in ms.</summary>
    public int ClaimLeadMs { get; init; } = 32;

    /// <summary>The pause or delete of a schedule waits for a claimed job that is due within this time, in ms. It
    /// cancels one that is due later.</summary>
    public int StopWaitMs { get; init; } = 250;

    /// <summary>The most rows that one step of a search reads from each range, 16 to 1,024. The other limits of a step,
    /// and the jobs in a step of a bulk operation, are proportional to it.</summary>
    public int SearchRowsMax { get; init; } = 256;

    /// <summary>The sums of finished jobs move from memory to rows when more minutes than this have changed. It may
    /// differ between nodes.</summary>
    public int RecentMinutesMax { get; init; } = 64;

    /// <summary>Applies an <see cref="Replication.OldEntry"/>; null if the log cannot have one.</summary>
    internal Action<ApplyContext, ReadOnlyMemory<byte>>? ApplyOldEntry { get; init; }

    /// <summary>Describes the first option that is out of range; null if all are valid.</summary>
    public string? Check() => this switch
    {
        { LiveJobsMax: < 1 } => "LiveJobsMax must be positive.",
        { RowsMax: < 1 } => "RowsMax must be positive.",
        { BytesMax: < 1 } => "BytesMax must be positive.",
        { RoutesMax: < 1 or > 1_000_000 } => "RoutesMax must be from 1 to 1,000,000.",
        { ClaimsMax: < 1 or > 1_000_000 } => "ClaimsMax must be from 1 to 1,000,000.",
        { AttemptsKept: < 1 or > 1_024 } => "AttemptsKept must be from 1 to 1,024.",
        { RequestsMax: < 8 or > 1_024 } => "RequestsMax must be from 8 to 1,024.",
        { DrawnMax: < 1 or > 512 } => "DrawnMax must be from 1 to 512.",
        { DrawnAgeMs: < 1_000 } => "DrawnAgeMs must be at least 1,000.",
        _ when MarkAgeMs < DrawnAgeMs => "MarkAgeMs must be at least DrawnAgeMs.",
        { RequestAgeMs: < 1_000 } => "RequestAgeMs must be at least 1,000.",
        { RequestsNewerMin: < 0 } => "RequestsNewerMin must not be negative.",
        _ when RequestsNewerMin >= RequestsMax => "RequestsNewerMin must be below RequestsMax.",
        { ClaimLeadMs: < 0 or > 1_000 } => "ClaimLeadMs must be from 0 to 1,000.",
        { SearchRowsMax: < 16 or > 1_024 } => "SearchRowsMax must be from 16 to 1,024.",
        { RecentMinutesMax: < 0 } => "RecentMinutesMax must not be negative.",
        _ => null,
    };
}
