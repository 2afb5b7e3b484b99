namespace TimeMachine.Core.Jobs;

/// <summary>Limits of a vnode's applied state. All replicas of a cluster must share them.</summary>
public sealed record JobOptions
{
    /// <summary>The highest level of the commands that this node reads. The only setting that may differ.</summary>
    public FeatureLevel LevelMax { get; init; } = FeatureLevel.Newest;

    /// <summary>The most unfinished jobs of a vnode; more creates are refused with VNodeFull.</summary>
    public long LiveJobsMax { get; init; } = 20_000_000;

    /// <summary>
    /// The most jobs, finished ones above the floors included; more creates are refused with VNodeFull.
    /// </summary>
    public long RowsMax { get; init; } = 40_000_000;

    /// <summary>The most bytes of those jobs' rows, not compressed; more creates are refused with VNodeFull.</summary>
    public long BytesMax { get; init; } = 64L * 1024 * 1024 * 1024;

    /// <summary>
    /// The maximum number of routes with unfinished jobs, and of deleted routes that are remembered. More are refused
    /// with VNodeFull. It exceeds the routes of a cluster, so that no database can reach it.
    /// </summary>
    public int RoutesMax { get; init; } = 1_000_000;

    /// <summary>
    /// The most open claims; more are refused with Overloaded. Twice what one node holds at a time, since a new leader
    /// inherits the old one's.
    /// </summary>
    public int ClaimsMax { get; init; } = 8_192;

    /// <summary>The attempts that a job's history keeps, the newest: 1 to 1,024.</summary>
    public int AttemptsKept { get; init; } = 16;

    /// <summary>
    /// The requests with a name of their clients that a job can remember, 8 to 1,024; more changes with one are refused
    /// with TooManyRequests.
    /// </summary>
    public int RequestsMax { get; init; } = 64;

    /// <summary>So many more are kept of cancels: a job that was changed often can still be stopped.</summary>
    public const int CancelsReserve = 8;

    /// <summary>The requests without a name that a job remembers, 1 to 512; then it forgets the oldest.</summary>
    public int DrawnMax { get; init; } = 64;

    /// <summary>How long such a request is remembered, in ms of the log clock: longer than routers repeat it.</summary>
    public long DrawnAgeMs { get; init; } = 10_000;

    /// <summary>
    /// How long a job knows that it has forgotten such requests, in ms of the log clock: longer than a network can hold
    /// a repeat back.
    /// </summary>
    public long MarkAgeMs { get; init; } = 3_600_000;

    /// <summary>A named request is kept at least so long, in ms of the log clock.</summary>
    public long RequestAgeMs { get; init; } = 60_000;

    /// <summary>A named request is kept until so many newer ones exist.</summary>
    public int RequestsNewerMin { get; init; } = 4;

    /// <summary>How far ahead of its due time a job may be claimed, in ms of the claim's own time.</summary>
    public int ClaimLeadMs { get; init; } = 32;

    /// <summary>Names the first setting that is out of its range; null if all are fine.</summary>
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
        _ => null,
    };
}
