using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>A handler's decision about its job. It converts to and from the older <see cref="JobResult"/>.</summary>
/// <remarks>It needs another name than that class, because programs import both namespaces.</remarks>
public sealed record JobOutcome
{
    private readonly JobResult _result;

    private JobOutcome(JobResult result) => _result = result;

    /// <inheritdoc cref="JobResult.Done"/>
    public static JobOutcome Done { get; } = new(JobResult.Done);

    /// <inheritdoc cref="JobResult.Never"/>
    public static JobOutcome Never { get; } = new(JobResult.Never);

    /// <inheritdoc cref="JobResult.Decline"/>
    public static JobOutcome Decline { get; } = new(JobResult.Decline);

    /// <summary>Whether the job succeeds.</summary>
    public bool IsDone => _result == JobResult.Done;

    /// <inheritdoc cref="JobResult.IsNever"/>
    public bool IsNever => _result.IsNever;

    /// <inheritdoc cref="JobResult.IsPostponed"/>
    public bool IsPostponed => _result.IsPostponed;

    /// <inheritdoc cref="JobResult.IsDeclined"/>
    public bool IsDeclined => _result.IsDeclined;

    /// <inheritdoc cref="JobResult.Reason"/>
    public string? Reason => _result.Reason;

    /// <inheritdoc cref="JobResult.Delay"/>
    public TimeSpan? Delay => _result.Delay;

    /// <summary>Converts a result.</summary>
    /// <exception cref="InvalidOperationException">A handler has returned null.</exception>
    public static implicit operator JobOutcome(JobResult result) =>
        result == JobResult.Done ? Done : new(result ?? throw ReturnedNull());

    /// <summary>Converts an outcome.</summary>
    /// <exception cref="InvalidOperationException">A handler has returned null.</exception>
    public static implicit operator JobResult(JobOutcome outcome) => outcome?._result ?? throw ReturnedNull();

    /// <inheritdoc cref="JobResult.RetryAfter"/>
    public static JobOutcome RetryAfter(TimeSpan delay) => JobResult.RetryAfter(delay);

    /// <inheritdoc cref="JobResult.Postpone"/>
    public static JobOutcome Postpone(TimeSpan delay) => JobResult.Postpone(delay);

    /// <inheritdoc cref="JobResult.Because"/>
    public JobOutcome Because(string reason) => _result.Because(reason);

    private static InvalidOperationException ReturnedNull() => new("The handler returned null.");
}
