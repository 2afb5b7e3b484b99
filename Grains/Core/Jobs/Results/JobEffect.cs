namespace TimeMachine.Core.Jobs;

/// <summary>The events that the leader's triggering follows.</summary>
public enum JobEffectKind : byte
{
    /// <summary>The version waits for an attempt.</summary>
    Armed = 1,

    /// <summary>The version no longer waits. The effect has only its due time.</summary>
    Disarmed = 2,

    /// <summary>An attempt is committed.</summary>
    Claimed = 3,

    /// <summary>A claim had no effect, so its slots are free.</summary>
    ClaimRefused = 4,

    /// <summary>A claim has ended, or its outcome came too late.</summary>
    Settled = 5,

    /// <summary>A claimed job was cancelled. If its request is not written yet, it never will be.</summary>
    Stopped = 6,
}

/// <summary>An event of an applied command. All kinds share this struct, so that applying allocates none.</summary>
public readonly record struct JobEffect(JobEffectKind Kind, JobKey Key, CommandNumber Version, RouteKey Route)
{
    /// <summary>When the next or the claimed attempt is due.</summary>
    public UnixMs Due { get; init; }

    /// <summary>Armed: the job's mode. Claimed: the mode in force.</summary>
    public DeliveryMode Mode { get; init; }

    /// <summary>Armed, Claimed: when the job expires; 0 for never.</summary>
    public UnixMs ExpiresAt { get; init; }

    /// <summary>Armed, Claimed: whether the row is in its route's backlog.</summary>
    public bool InBacklog { get; init; }

    /// <summary>Armed, Claimed: the number of earlier attempts.</summary>
    public int AttemptCount { get; init; }

    /// <summary>Armed, Claimed: the time that the client chose.</summary>
    public UnixMs TriggerTime { get; init; }

    /// <summary>Armed, Claimed: the size of the job's meta.</summary>
    public int Bytes { get; init; }

    /// <summary>Armed, Claimed: whether the job belongs to a lane.</summary>
    public bool IsInLane { get; init; }

    /// <summary>The claim's number. For a refused claim, it is the number of the command.</summary>
    public CommandNumber Claim { get; init; }

    /// <summary>Claimed: the attempt's number, from 1.</summary>
    public int Attempt { get; init; }

    /// <summary>Claimed: the number of earlier attempts that failed.</summary>
    public int FailedCount { get; init; }

    /// <summary>Claimed: see <see cref="JobRow.LapseCount"/>.</summary>
    public int LapseCount { get; init; }

    /// <summary>Claimed: when the previous attempt ended; 0 if there was none.</summary>
    public UnixMs TriedAt { get; init; }

    /// <summary>Claimed: when the time for retries began.</summary>
    public UnixMs TriedSince { get; init; }

    /// <summary>Claimed: the random part of the version's <c>webhook-id</c>.</summary>
    public ulong Salt { get; init; }

    /// <summary>Claimed: the data to deliver.</summary>
    public JobContent? Content { get; init; }

    /// <summary>Settled: the job's new state.</summary>
    public JobState State { get; init; }

    /// <summary>Settled: how long a webhook has waited for its response, in ms; 0 if it got none.</summary>
    public int ResponseMs { get; init; }

    /// <summary>ClaimRefused: the reason.</summary>
    public ErrorCode Code { get; init; }

    internal static JobEffect Of(JobEffectKind kind, JobKey key, JobRow row) => new(kind, key, row.Version, row.Route)
    {
        Due = row.Due,
        Mode = row.Content.Mode,
        ExpiresAt = row.ExpiresAt,
        InBacklog = row.InBacklog,
        AttemptCount = row.AttemptCount,
        TriggerTime = row.TriggerTime,
        Bytes = row.Content.Meta.Length,
        IsInLane = row.IsInLane,
    };
}
