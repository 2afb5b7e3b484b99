namespace TimeMachine.Client;

/// <summary>A handler's decision about its job.</summary>
public sealed record JobOutcome
{
    private readonly Kind _kind;

    private JobOutcome(Kind kind, TimeSpan? delay = null)
    {
        _kind = kind;
        Delay = delay;
    }

    private enum Kind
    {
        Done,
        Retry,
        Never,
        Postpone,
        Decline,
        Release,
    }

    /// <summary>The job is done, and has succeeded.</summary>
    public static JobOutcome Done { get; } = new(Kind.Done);

    /// <summary>The job can never succeed, and becomes <c>dead</c>. An operator can redrive it.</summary>
    public static JobOutcome Never { get; } = new(Kind.Never);

    /// <summary>The job has not begun, and this worker cannot run it. It returns without a failure, also in the mode at
    /// most once: after a second at first, and after up to a minute later on.</summary>
    /// <remarks>For a webhook, it is a failed attempt, and the route's backoff follows.</remarks>
    public static JobOutcome Decline { get; } = new(Kind.Decline);

    /// <summary>Whether the job succeeds.</summary>
    public bool IsDone => _kind == Kind.Done;

    /// <summary>Whether the job becomes <c>dead</c> at once.</summary>
    public bool IsNever => _kind == Kind.Never;

    /// <summary>Whether the outcome comes from <see cref="Postpone"/>.</summary>
    public bool IsPostponed => _kind == Kind.Postpone;

    /// <summary>Whether the outcome comes from <see cref="Decline"/>.</summary>
    public bool IsDeclined => _kind == Kind.Decline;

    /// <summary>The text of <see cref="Because"/>; null for none.</summary>
    public string? Reason { get; private init; }

    /// <summary>The delay of <see cref="RetryAfter"/> or <see cref="Postpone"/>; null for the other outcomes.</summary>
    public TimeSpan? Delay { get; }

    /// <summary>The job has not begun, and returns at once, as if no worker had pulled it.</summary>
    internal static JobOutcome Release { get; } = new(Kind.Release);

    /// <summary>Tries the job again, no sooner than after a delay of at most one day. This counts as a failed attempt.
    /// In the mode at most once, the job becomes <c>dead</c> instead.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative, or longer than the cluster would wait.
    /// </exception>
    public static JobOutcome RetryAfter(TimeSpan delay) => new(Kind.Retry, Checked(delay));

    /// <summary>Continues the job after a delay of at most one day, but at least a second. This counts as no failure.
    /// In the mode at most once, the job becomes <c>dead</c> instead.</summary>
    /// <remarks>For a webhook, it is the same as <see cref="RetryAfter"/>.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative, or longer than the cluster would wait.
    /// </exception>
    public static JobOutcome Postpone(TimeSpan delay) => new(Kind.Postpone, Checked(delay));

    /// <summary>Adds the reason of an outcome. Its first 1,024 bytes are stored with the attempt. For a webhook, the
    /// route must keep responses.</summary>
    /// <exception cref="InvalidOperationException">The outcome is <see cref="Done"/>.</exception>
    public JobOutcome Because(string reason) => IsDone
        ? throw new InvalidOperationException("A job that is done has no reason.")
        : new JobOutcome(_kind, Delay) { Reason = reason };

    /// <summary>Checks what the application's code has returned.</summary>
    /// <exception cref="InvalidOperationException">It is null.</exception>
    internal static JobOutcome Require(JobOutcome? outcome) =>
        outcome ?? throw new InvalidOperationException("The handler returned null.");

    private static TimeSpan Checked(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, TimeSpan.FromDays(1));
        return delay;
    }
}
