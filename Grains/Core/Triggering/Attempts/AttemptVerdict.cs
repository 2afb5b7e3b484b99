namespace TimeMachine.Core.Triggering;

/// <summary>The consequence of an attempt for its job and its route. The sender decides it, because only the sender
/// knows the recipient's protocol.</summary>
public enum AttemptVerdict : byte
{
    /// <summary>The recipient accepted the job.</summary>
    Done = 1,

    /// <summary>The recipient refused this job for now: try it again later.</summary>
    Retry = 2,

    /// <summary>The recipient accepts nothing at the moment, or cannot be reached: hold the whole route.</summary>
    HoldRoute = 3,

    /// <summary>The recipient, or a rule of this cluster, refused the job permanently.</summary>
    Never = 4,

    /// <summary>At least part of the request was written, and no response arrived.</summary>
    Unknown = 5,

    /// <summary>Nothing was written, and the recipient is not at fault. The job is claimed again immediately.</summary>
    NotSent = 6,
}
