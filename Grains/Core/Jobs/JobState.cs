namespace TimeMachine.Core.Jobs;

/// <summary>The stages of a job's life. Numbers are stable and append-only.</summary>
public enum JobState : byte
{
    /// <summary>The job waits for its first attempt.</summary>
    Scheduled = 1,

    /// <summary>An attempt is committed, and has no outcome yet.</summary>
    Claimed = 2,

    /// <summary>The job waits for another attempt.</summary>
    Retrying = 3,

    /// <summary>The recipient accepted the job.</summary>
    Delivered = 4,

    /// <summary>The job was given up. Its meta is kept for a redrive.</summary>
    Dead = 5,

    /// <summary>An at-most-once job may or may not have arrived. Its meta is kept for a redrive.</summary>
    Unknown = 6,

    /// <summary>A client deleted the job before it was delivered.</summary>
    Cancelled = 7,

    /// <summary>The job expired before it could be sent.</summary>
    Expired = 8,
}

/// <summary>How often a job may be sent. Numbers are stable and append-only.</summary>
public enum DeliveryMode : byte
{
    /// <summary>The route's mode applies.</summary>
    RouteDefault = 0,

    /// <summary>The job is repeated until the recipient accepts it, or it reaches its limits.</summary>
    AtLeastOnce = 1,

    /// <summary>The job is not repeated once a byte may have been written.</summary>
    AtMostOnce = 2,
}

/// <summary>The results of a cancel. Numbers are stable and append-only.</summary>
public enum CancelResult : byte
{
    /// <summary>The request was no cancel, or it was refused.</summary>
    None = 0,

    /// <summary>The version had no attempt, and is never sent.</summary>
    Won = 1,

    /// <summary>No further attempt is made. An earlier or open one may have arrived.</summary>
    Stopped = 2,

    /// <summary>The job was already dead or unknown. Its meta is gone, so it cannot be redriven.</summary>
    Erased = 3,
}

/// <summary>The ways in which a claim ends. Numbers are stable and append-only.</summary>
public enum OutcomeKind : byte
{
    /// <summary>The recipient accepted the job.</summary>
    Complete = 1,

    /// <summary>The attempt failed, and is repeated.</summary>
    Retry = 2,

    /// <summary>The attempt failed permanently.</summary>
    Dead = 3,

    /// <summary>An at-most-once request was written, and got no response.</summary>
    Unknown = 4,

    /// <summary>Nothing was sent, so the job is as it was before the claim.</summary>
    Release = 5,

    /// <summary>Ends an inherited claim whose job was cancelled.</summary>
    Abandon = 6,

    /// <summary>The recipient accepts nothing at the moment: the job is tried again, and no failure counts.</summary>
    Postpone = 7,
}
