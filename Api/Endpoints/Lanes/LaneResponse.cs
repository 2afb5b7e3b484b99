namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The lane of a job.</summary>
internal sealed class LaneResponse(LaneSpec lane)
{
    /// <summary>The text between the braces of the job's id.</summary>
    /// <example>customer-7</example>
    public string Key => lane.Key ?? "";

    /// <summary>How many jobs of the lane may run at once.</summary>
    public int Concurrency => lane.Concurrency;

    /// <summary>The least time from the end of an attempt to the start of the next, in milliseconds.</summary>
    public long GapMs => lane.GapMs;
}
