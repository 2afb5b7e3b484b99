namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>A job that holds a slot in its lane.</summary>
internal sealed class LaneBlockerResponse(LaneBlocker blocker)
{
    /// <summary>The id of the job.</summary>
    /// <example>{customer-7}invoice-3</example>
    public string Id => blocker.Id;

    /// <summary>The state of the job.</summary>
    public JobStatus State => blocker.State;

    /// <summary>The number of attempts, including one under way.</summary>
    public int AttemptCount => blocker.AttemptCount;

    /// <summary>When the next attempt is due, in milliseconds since 1970. Absent during an attempt.</summary>
    public long? NextAttemptAt => blocker.State == JobStatus.Running ? null : blocker.DueMs;
}
