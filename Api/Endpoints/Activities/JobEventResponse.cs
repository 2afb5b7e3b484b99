namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>A job got a new state or a new version, or was deleted.</summary>
internal sealed class JobEventResponse(JobEvent change)
{
    /// <summary>The collection.</summary>
    /// <example>orders</example>
    public string Collection => change.Collection;

    /// <summary>The id of the job.</summary>
    /// <example>order-42</example>
    public string Id => change.Id;

    /// <summary>The route of the job.</summary>
    /// <example>hook</example>
    public string Route => change.Route;

    /// <summary>The state after the change. For a deleted job, its last state.</summary>
    public JobStatus State => change.State;

    /// <summary>The version after the change.</summary>
    /// <example>131072</example>
    public long Version => change.Version;

    /// <summary>When the change was made, in milliseconds since 1970.</summary>
    /// <example>1893456000000</example>
    public long At => change.AtMs;

    /// <summary>True if a bulk operation or a schedule has removed the job.</summary>
    public bool? Deleted => change.IsDeleted ? true : null;
}
