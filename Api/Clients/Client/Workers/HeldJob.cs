using System.Diagnostics;

namespace TimeMachine.Client;

/// <summary>A job from its pull until it is settled. Times count from the start of its worker.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Design", "CA1001", Justification = "The source has no timer and no wait handle, and is canceled from any thread.")]
internal sealed class HeldJob
{
    private static readonly TimeSpan FirstExtendMax = TimeSpan.FromSeconds(1);

    /// <summary>A job that has waited longer for a thread is released, so that another worker can begin it.</summary>
    private static readonly TimeSpan BeginWithin = TimeSpan.FromSeconds(1);

    /// <summary>A pull has this timeout if the route has no time limit.</summary>
    private static readonly TimeSpan NoTimeout = TimeSpan.FromMilliseconds(int.MaxValue);

    private static readonly Stop NeverStopped = new(JobStopReason.None, Text: null);

    private readonly CancellationTokenSource _cancellation = new();
    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WorkerLog _log;
    private Stop? _why;
    private volatile string? _progress;
    private volatile bool _isStopNoticed;
    private bool _isSlotFree;

    public HeldJob(PulledJob job, TimeSpan pulledAt, WorkerLog log)
    {
        _log = log;
        Job = job with { Held = this };
        TimeoutAt = job.Timeout == NoTimeout ? TimeSpan.MaxValue : pulledAt + job.Timeout;
        Confirm(pulledAt, job.FirstLease, pulledAt);
    }

    public PulledJob Job { get; }

    public TaskCompletionSource<JobVerdict> Verdict { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether a lane or the route's concurrency holds other jobs back until this job is reported.</summary>
    public bool IsAwaited { get; init; }

    /// <summary>Returns the job's slot to its worker. <see cref="FreeSlot"/> calls it once.</summary>
    public Action? OnSlotFreed { private get; init; }

    /// <summary>The collection and the id, for messages.</summary>
    public string Name => $"{Job.Collection}/{Job.Id}";

    /// <summary>The trace of the attempt's span; null if the cluster knows it already.</summary>
    public string? TraceId { get; private set; }

    public CancellationToken Token => _cancellation.Token;

    public JobStopReason StopReason => Volatile.Read(ref _why)?.Reason ?? JobStopReason.None;

    /// <summary>The reason as a clause; null while the job may run.</summary>
    public string? WhyStopped => Volatile.Read(ref _why)?.Text;

    /// <summary>Whether the handler has read in its context that it must stop.</summary>
    public bool IsStopNoticed => _isStopNoticed;

    /// <summary>The report of a cancelled job whose handler is abandoned; otherwise null. The job keeps its lease until
    /// then, so that the next job of its lane or exclusive group does not begin beside the handler.</summary>
    public Task<Settlement>? DelayedReport { get; set; }

    /// <summary>The last progress of this attempt; null if there is none.</summary>
    public string? Progress => _progress;

    public TimeSpan TimeoutAt { get; }

    public TimeSpan BeginBy { get; private set; }

    /// <summary>No other worker gets the job before this time, unless this process has just stood still.</summary>
    public TimeSpan ValidUntil { get; private set; }

    /// <summary>How much longer stalls may keep the lease valid; null if none has followed the last confirmed extend.
    /// </summary>
    public TimeSpan? Grace { get; set; }

    /// <summary>When to extend the lease; the maximum while a request is open, or if none would help.</summary>
    public TimeSpan ExtendAt { get; set; }

    public ProgressPace ProgressPace { get; } = new();

    /// <summary>Sets the first lease, or the one that a receipt has obtained.</summary>
    public void Confirm(TimeSpan sentAt, TimeSpan lease, TimeSpan now)
    {
        ValidUntil = sentAt + lease;
        ExtendAt = sentAt + (lease / 4 < FirstExtendMax ? lease / 4 : FirstExtendMax);

        // Only a tiny timeout makes a lease shorter than a second. Such a job must begin, or it would never fail.
        BeginBy = lease >= BeginWithin && ValidUntil < now + BeginWithin ? ValidUntil : now + BeginWithin;
    }

    /// <summary>Moves the end of the lease, but never to an earlier time.</summary>
    public void KeepUntil(TimeSpan time) => ValidUntil = time > ValidUntil ? time : ValidUntil;

    /// <summary>Completes when the job must stop, even if a callback of the token blocks.</summary>
    public Task WaitForStopAsync() => _stop.Task.WaitAsync(CancellationToken.None);

    /// <summary>Completes when the timeout is over, the lease is lost, or a stopping worker cannot wait any longer.
    /// </summary>
    public Task WaitUntilOverAsync() => _over.Task.WaitAsync(CancellationToken.None);

    /// <summary>Returns the reason to the handler.</summary>
    public JobStopReason NoticeStop()
    {
        var reason = StopReason;
        if (reason != JobStopReason.None)
        {
            _isStopNoticed = true;
        }

        return reason;
    }

    /// <summary>Lets another job begin. A handler may call this when its work is done and it only waits for the
    /// outcome.</summary>
    public void FreeSlot()
    {
        if (!Interlocked.Exchange(ref _isSlotFree, true))
        {
            OnSlotFreed?.Invoke();
        }
    }

    public void SetProgress(string json) => _progress = json;

    public void NoteTrace(ActivityTraceId trace)
    {
        if (trace == default)
        {
            return;
        }

        var id = trace.ToHexString();
        TraceId = Job.TraceParent?.Contains(id, StringComparison.Ordinal) == true ? null : id;
    }

    /// <summary>Cancels the token once. The handler's callbacks run on the thread pool.</summary>
    public void Cancel(JobStopReason reason, string text)
    {
        if (_why is null && Interlocked.CompareExchange(ref _why, new Stop(reason, text), null) is null)
        {
            _ = CancelAsync();
            _stop.SetResult();
        }
    }

    /// <summary>Cancels the token, and ends the time for which the job may keep its lease.</summary>
    public void End(JobStopReason reason, string text)
    {
        Cancel(reason, text);
        _over.TrySetResult();
    }

    /// <summary>Keeps the token as it is. A callback that the handler has left must not undo finished work.</summary>
    public void OnHandlerEnded() => Interlocked.CompareExchange(ref _why, NeverStopped, null);

    private async Task CancelAsync()
    {
        try
        {
            await _cancellation.CancelAsync().ConfigureAwait(false);
        }
        catch (AggregateException error)
        {
            _log.Warn($"The job {Name} has failed while it was canceled.", error);
        }
    }

    private sealed record Stop(JobStopReason Reason, string? Text);
}
