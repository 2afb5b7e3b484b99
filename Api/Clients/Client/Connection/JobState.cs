namespace TimeMachine.Client;

/// <summary>The state of a job. The first three are unfinished.</summary>
/// <remarks>REST says <c>claimed</c> for <see cref="Running"/>, and <c>delivered</c> for <see cref="Succeeded"/>. An
/// application's JSON has <c>Claimed</c> and <c>Delivered</c>, because its jobs may have stored them.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<JobState>))]
public enum JobState
{
    /// <summary>The job waits for its trigger time.</summary>
    Scheduled,

    /// <summary>An attempt is under way.</summary>
    [JsonStringEnumMemberName("Claimed"), FormerName("claimed")]
    Running,

    /// <summary>An attempt has failed, and the job waits for the next one.</summary>
    Retrying,

    /// <summary>The job is done.</summary>
    [JsonStringEnumMemberName("Delivered"), FormerName("delivered")]
    Succeeded,

    /// <summary>The job was given up. It can be redriven.</summary>
    Dead,

    /// <summary>An at-most-once job, or a job in doubt, may or may not have arrived. It can be redriven.</summary>
    Unknown,

    /// <summary>The job was cancelled.</summary>
    Cancelled,

    /// <summary>The job could not be sent before it expired.</summary>
    Expired,
}
