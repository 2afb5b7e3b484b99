using System.ComponentModel;

namespace TimeMachine.Client;

/// <summary>The state of a job. The first three are unfinished.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<JobState>))]
public enum JobState
{
    /// <summary>The job waits for its trigger time.</summary>
    Scheduled,

    /// <summary>The released name of <see cref="Running"/>. It comes first, so that the value keeps its text.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Claimed,

    /// <summary>An attempt is under way. As text, it is <c>Claimed</c>.</summary>
    Running = Claimed,

    /// <summary>An attempt has failed, and the job waits for the next one.</summary>
    Retrying,

    /// <summary>The released name of <see cref="Succeeded"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Delivered,

    /// <summary>The handler or the recipient has done the job. As text, it is <c>Delivered</c>.</summary>
    Succeeded = Delivered,

    /// <summary>The job was given up. It can be redriven.</summary>
    Dead,

    /// <summary>An at-most-once job, or a job in doubt, may or may not have arrived. It can be redriven.</summary>
    Unknown,

    /// <summary>The job was cancelled.</summary>
    Cancelled,

    /// <summary>The job could not be sent before it expired.</summary>
    Expired,
}
