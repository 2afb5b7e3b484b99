namespace TimeMachine.Client;

/// <summary>The state of a job. The first three are unfinished.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<JobState>))]
public enum JobState
{
    /// <summary>The job waits for its trigger time.</summary>
    Scheduled,

    /// <summary>An attempt is under way. The console and the manual say <i>running</i>.</summary>
    Claimed,

    /// <summary>An attempt has failed, and the job waits for the next one.</summary>
    Retrying,

    /// <summary>The job is done. The console and the manual say <i>succeeded</i>.</summary>
    Delivered,

    /// <summary>The job was given up. It can be redriven.</summary>
    Dead,

    /// <summary>An at-most-once job, or a job in doubt, may or may not have arrived. It can be redriven.</summary>
    Unknown,

    /// <summary>The job was cancelled.</summary>
    Cancelled,

    /// <summary>The job could not be sent before it expired.</summary>
    Expired,
}
