namespace TimeMachine.AspNetCore;

/// <summary>A handler's decision about its job.</summary>
public sealed class JobResult
{
    private readonly Kind _kind;

    private JobResult(Kind kind, TimeSpan? delay = null)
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
    public static JobResult Done { get; } = new(Kind.Done);

    /// <summary>The job can never succeed, and becomes <c>dead</c>. An operator can redrive it.</summary>
    public static JobResult Never { get; } = new(Kind.Never);

    /// <summary>The job has not begun, and this worker cannot run it. It returns without a failure, also in the mode at
    /// most once: after a second at first, and after up to a minute later on.</summary>
    /// <remarks>For a webhook, or below feature level 4, it is a failed attempt, and the route's backoff follows.
    /// </remarks>
    public static JobResult Decline { get; } = new(Kind.Decline);

    /// <summary>Whether the job becomes <c>dead</c> at once.</summary>
    public bool IsNever => _kind == Kind.Never;

    /// <summary>Whether the result comes from <see cref="Postpone"/>.</summary>
    public bool IsPostponed => _kind == Kind.Postpone;

    /// <summary>Whether the result comes from <see cref="Decline"/>.</summary>
    public bool IsDeclined => _kind == Kind.Decline;

    /// <summary>The text of <see cref="Because"/>; null for none.</summary>
    public string? Reason { get; private init; }

    /// <summary>The delay of <see cref="RetryAfter"/> or <see cref="Postpone"/>; null for the other results.</summary>
    public TimeSpan? Delay { get; }

    /// <summary>The job has not begun, and returns at once, as if no worker had pulled it.</summary>
    internal static JobResult Release { get; } = new(Kind.Release);

    /// <summary>Tries the job again, no sooner than after a delay of at most one day. This counts as a failed attempt.
    /// In the mode at most once, the job becomes <c>dead</c> instead.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative, or longer than the cluster would wait.
    /// </exception>
    public static JobResult RetryAfter(TimeSpan delay) => new(Kind.Retry, Checked(delay));

    /// <summary>Continues the job after a delay of at most one day, but at least a second. This counts as no failure.
    /// In the mode at most once, the job becomes <c>dead</c> instead.</summary>
    /// <remarks>For a webhook, or below feature level 4, it is the same as <see cref="RetryAfter"/>.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative, or longer than the cluster would wait.
    /// </exception>
    public static JobResult Postpone(TimeSpan delay) => new(Kind.Postpone, Checked(delay));

    /// <summary>Adds the reason of a result. Its first 1,024 bytes are stored with the attempt. For a webhook, the
    /// route must keep responses.</summary>
    /// <exception cref="InvalidOperationException">The result is <see cref="Done"/>.</exception>
    public JobResult Because(string reason) => this == Done
        ? throw new InvalidOperationException("A job that is done has no reason.")
        : new JobResult(_kind, Delay) { Reason = reason };

    private static TimeSpan Checked(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, TimeSpan.FromDays(1));
        return delay;
    }
}
