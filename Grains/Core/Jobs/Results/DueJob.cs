namespace TimeMachine.Core.Jobs;

/// <summary>A waiting job that a scan has found. <c>ExpiresAt</c> is 0 for never.</summary>
public readonly record struct DueJob(
    JobKey Key,
    CommandNumber Version,
    UnixMs Due,
    RouteKey Route,
    DeliveryMode Mode,
    UnixMs ExpiresAt,
    int AttemptCount)
{
    /// <summary>The size of the job's meta.</summary>
    public int Bytes { get; init; }

    /// <summary>Whether the job belongs to a lane.</summary>
    public bool IsInLane { get; init; }
}

/// <summary>A position in a vnode's due order. An empty key comes before all jobs of its millisecond.</summary>
public readonly record struct DuePosition(UnixMs Due, JobKey Key);

/// <summary>An open claim, with the mode in force. <c>IsStopped</c> means that its job was cancelled.</summary>
public readonly record struct ClaimView(
    JobKey Key,
    CommandNumber Version,
    CommandNumber Number,
    int Attempt,
    RouteKey Route,
    DeliveryMode Mode,
    UnixMs Due,
    bool IsStopped)
{
    /// <summary>When the claim was made.</summary>
    public UnixMs At { get; init; }

    /// <summary>When the time for retries began.</summary>
    public UnixMs TriedSince { get; init; }

    /// <summary>The number of earlier attempts that failed.</summary>
    public int FailedCount { get; init; }

    /// <summary>The number of the latest attempts in a row whose leases have lapsed.</summary>
    public int LapseCount { get; init; }

    /// <summary>The progress that earlier attempts have stored; null for none.</summary>
    public string? Progress { get; init; }

    /// <summary>When the job expires; 0 for never.</summary>
    public UnixMs ExpiresAt { get; init; }

    /// <summary>The random part of the version's <c>webhook-id</c>.</summary>
    public ulong Salt { get; init; }

    /// <summary>Whether a worker has the job. Its lease outlasts a change of leader.</summary>
    public bool IsLease { get; init; }

    /// <summary>The size of the job's meta.</summary>
    public int Bytes { get; init; }
}
