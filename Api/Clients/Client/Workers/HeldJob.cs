namespace TimeMachine.Client;

/// <summary>A job from its pull until it is settled. Times count from the start of its worker.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Design", "CA1001", Justification = "The source has no timer and no wait handle, and is canceled from any thread.")]
internal sealed class HeldJob(PulledJob job, TimeSpan pulledAt)
{
    private static readonly TimeSpan FirstExtendMax = TimeSpan.FromSeconds(1);
    private readonly CancellationTokenSource _cancellation = new();
    private string? _whyCanceled;

    public PulledJob Job => job;

    public CancellationToken Token => _cancellation.Token;

    /// <summary>Why the token is canceled; null if it is not.</summary>
    public string? WhyCanceled => Volatile.Read(ref _whyCanceled);

    public TimeSpan TimeoutAt { get; } = pulledAt + job.Timeout;

    /// <summary>No other worker gets the job before this time.</summary>
    public TimeSpan ValidUntil { get; set; } = pulledAt + job.FirstLease;

    /// <summary>When to extend the lease; the maximum while a request is open, or if none would help.</summary>
    public TimeSpan ExtendAt { get; set; } = pulledAt + FirstExtendOf(job.FirstLease);

    /// <summary>Replaces the first lease by the one that a receipt has obtained.</summary>
    public void Confirm(TimeSpan sentAt, TimeSpan lease)
    {
        ValidUntil = sentAt + lease;
        ExtendAt = sentAt + FirstExtendOf(lease);
    }

    /// <summary>Cancels the token once. The handler's callbacks run on the thread pool.</summary>
    public void Cancel(string reason, WorkerOptions options)
    {
        if (Interlocked.CompareExchange(ref _whyCanceled, reason, null) is null)
        {
            _ = CancelAsync(options);
        }
    }

    private static TimeSpan FirstExtendOf(TimeSpan lease) => lease / 4 < FirstExtendMax ? lease / 4 : FirstExtendMax;

    private async Task CancelAsync(WorkerOptions options)
    {
        try
        {
            await _cancellation.CancelAsync().ConfigureAwait(false);
        }
        catch (AggregateException error)
        {
            options.OnError?.Invoke($"The job {job.Collection}/{job.Id} has failed while it was canceled.", error);
        }
    }
}
