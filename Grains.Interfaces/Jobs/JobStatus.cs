namespace TimeMachine.Grains.Interfaces;

/// <summary>The state of a job. Numbers are stable and append-only.</summary>
[GenerateSerializer]
[Alias("timemachine.state")]
public enum JobStatus
{
    /// <summary>No state is available.</summary>
    None = 0,

    /// <summary>The job waits for its trigger time, and was never attempted.</summary>
    Scheduled = 1,

    /// <summary>An attempt is committed, and has no outcome yet.</summary>
    Running = 2,

    /// <summary>The job waits for its next attempt.</summary>
    Retrying = 3,

    /// <summary>The recipient accepted the job.</summary>
    Succeeded = 4,

    /// <summary>The job was given up. It can be redriven.</summary>
    Dead = 5,

    /// <summary>An at-most-once job, or a job in doubt, may or may not have arrived. It can be redriven.</summary>
    Unknown = 6,

    /// <summary>The job was deleted before it succeeded.</summary>
    Cancelled = 7,

    /// <summary>The job could not be sent within <see cref="Job.ExpireAfterMs"/>.</summary>
    Expired = 8,
}
