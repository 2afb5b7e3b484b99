namespace TimeMachine.AspNetCore;

/// <summary>A handler's decision about its job.</summary>
public sealed class JobResult
{
    private JobResult(int status, TimeSpan? delay = null) => (Status, Delay) = (status, delay);

    /// <summary>The job is done, and becomes <c>delivered</c>.</summary>
    public static JobResult Done { get; } = new(StatusCodes.Status204NoContent);

    /// <summary>The job can never succeed, and becomes <c>dead</c>. An operator can redrive it.</summary>
    public static JobResult Never { get; } = new(StatusCodes.Status410Gone);

    internal int Status { get; }

    internal TimeSpan? Delay { get; }

    /// <summary>Tries the job again, no sooner than after a delay of at most one day. This counts as a failed attempt.
    /// In the mode at most once, the job becomes <c>dead</c> instead.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative, or longer than the cluster would wait.
    /// </exception>
    public static JobResult RetryAfter(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, TimeSpan.FromDays(1));

        // The usual statuses, 429 and 503, would hold all jobs of the route.
        return new JobResult(StatusCodes.Status409Conflict, delay);
    }
}
