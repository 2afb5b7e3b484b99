namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The result of a change.</summary>
internal readonly struct JobChangeResponse(JobReply reply) : IVersioned
{
    /// <summary>Always <c>ok</c>.</summary>
    /// <example>ok</example>
    public string Status { get; } = "ok";

    /// <summary>The id of the job.</summary>
    /// <example>swagger-1</example>
    public string Id => reply.Id;

    /// <summary>The current version of the job. Each change increases it.</summary>
    /// <example>65536</example>
    public long Version => reply.Version;

    /// <summary>The log index of the change.</summary>
    /// <example>1</example>
    public long Offset => reply.Offset;

    /// <summary>The state of the job.</summary>
    public JobStatus State => reply.State;

    /// <summary>True if the request created the job, false if a job with this id existed.</summary>
    public bool Created => reply.IsNew;

    /// <summary>A likely mistake in the change, which was made anyway. Usually absent.</summary>
    public string? Warning => reply.Warning;

    /// <summary>The trigger time, in milliseconds since 1970.</summary>
    /// <example>1893456000000</example>
    public long TriggerTime => reply.TriggerTimeMs;

    /// <summary>How many requests of the replaced version were sent. They may have arrived, with another
    /// <c>webhook-id</c>. Absent if there were none.</summary>
    public int? EarlierAttempts => reply.EarlierAttempts == 0 ? null : reply.EarlierAttempts;

    /// <summary>The new version, if it waits behind an earlier one that may still be sent. Absent if it has replaced
    /// the job.</summary>
    public SuccessorResponse? Successor => reply.Successor is { } next ? new(next.Version, next.TriggerTimeMs) : null;
}
