namespace TimeMachine.Grains.Interfaces;

/// <summary>A change of one job, for <see cref="IJobChanges"/>. The constructor makes a create or a cancel.</summary>
/// <param name="Job">The job of a create, a put or a debounce; otherwise null.</param>
/// <param name="CancelId">If it is set, the call cancels the job with this id.</param>
/// <param name="Options">The idempotency key, the conditions and the trace of this call.</param>
public readonly record struct JobCall(JobSpec? Job, string? CancelId, RequestOptions? Options)
{
    /// <summary>The operation.</summary>
    public JobCallKind Kind { get => CancelId is null ? field : JobCallKind.Cancel; private init; }

    /// <summary>The job's id; null if the cluster chooses one.</summary>
    public string? Id { get => CancelId ?? field ?? Job?.Id; private init; }

    /// <summary>The new trigger time of a move.</summary>
    public JobMove? Move { get; init; }

    /// <summary>The longest wait of a debounce, in ms; null for no limit.</summary>
    public long? WaitMaxMs { get; init; }

    /// <summary>Returns a create, a put or a debounce.</summary>
    public static JobCall Of(JobCallKind kind, JobSpec job, RequestOptions? options) =>
        new() { Kind = kind, Job = job, Options = options };

    /// <summary>Returns a call that changes the existing job with this id.</summary>
    public static JobCall Of(JobCallKind kind, string id, RequestOptions? options) =>
        new() { Kind = kind, Id = id, Options = options };
}
