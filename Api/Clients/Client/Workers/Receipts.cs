namespace TimeMachine.Client;

/// <summary>Extends the leases of a pull before its jobs begin, and decides whether pulls offer that. Thread-safe.
/// </summary>
internal sealed class Receipts(WorkerParts worker)
{
    /// <summary>After so many pulls in a row of which no job could begin, the worker pauses its offer.</summary>
    private const int FailedPullsMax = 2;

    /// <summary>The limits of the tries grow slowly, so that one frozen node does not use up a short lease.</summary>
    private const int LongestTryFactor = 5;

    private static readonly TimeSpan OfferPause = TimeSpan.FromMinutes(1);

    /// <summary>A leader waits 1 s for a receipt, so a second node can still be in time.</summary>
    private static readonly TimeSpan FirstTryMax = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan TryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Jobs that have no result after this time are released.</summary>
    private static readonly TimeSpan RepeatFor = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly RepeatedFailure _failure = worker.NewFailure();
    private TimeSpan _offeredFrom;
    private int _failedPullCount;
    private volatile Exception? _lastError;

    public bool IsOffered
    {
        get
        {
            lock (_gate)
            {
                return worker.Now >= _offeredFrom;
            }
        }
    }

    /// <summary>Gives each job of one pull its verdict, as soon as that is known.</summary>
    public async Task ConfirmAsync(IReadOnlyList<HeldJob> jobs, CancellationToken stop)
    {
        var parts = jobs.Chunk(WorkerCalls.LeasesMax).Select(part => ConfirmPartAsync([.. part], stop));
        var haveBegun = await Task.WhenAll(parts).ConfigureAwait(false);
        if (!stop.IsCancellationRequested && CountPull(hasBegun: haveBegun.Contains(true)))
        {
            worker.Log.Warn(
                "No job of two pulls in a row could begin. The worker pulls without receipts for a minute.");
        }
    }

    /// <returns>Whether any job may begin.</returns>
    private async Task<bool> ConfirmPartAsync(List<HeldJob> open, CancellationToken stop)
    {
        var endAt = worker.Now + RepeatFor;
        var hasBegun = false;
        for (var tryIndex = 0; worker.Now < endAt && !stop.IsCancellationRequested; tryIndex++)
        {
            var sentAt = worker.Now;
            var results = await TrySendAsync(open, tryIndex, stop).ConfigureAwait(false);
            foreach (var (job, result) in open.Zip(results))
            {
                hasBegun |= Apply(job, result, sentAt);
            }

            open.RemoveAll(static job => job.Verdict.Task.IsCompleted);
            if (open.Count == 0)
            {
                NoteSuccess();
                return hasBegun;
            }

            await Task.Delay(TryPause * (tryIndex + 1), worker.Time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var text = $"{open.Count} jobs are released, because no node confirmed their leases.";
        if (!stop.IsCancellationRequested && _failure.Note(text, (_lastError as TimeMachineException)?.Error))
        {
            worker.Log.Warn(text, _lastError);
        }

        open.ForEach(static job => job.Verdict.SetResult(JobVerdict.Release));
        return hasBegun;
    }

    private void NoteSuccess()
    {
        if (_failure.End())
        {
            worker.Log.Inform("Leases are confirmed again.");
        }
    }

    /// <returns>No results if the request has failed.</returns>
    private async Task<IReadOnlyList<LeaseResult>> TrySendAsync(
        List<HeldJob> jobs, int tryIndex, CancellationToken stop)
    {
        var leases = jobs.ConvertAll(static job => job.Job.Lease);
        var body = new ExtendBody(leases, worker.Options.DebugLease, worker.Options.Name);
        try
        {
            _lastError = null;
            var limit = FirstTryMax * Math.Min(tryIndex + 1, LongestTryFactor);
            return await worker.Calls.SendReceiptAsync(body, tryIndex, limit, stop).ConfigureAwait(false);
        }
        catch (Exception error) when (error is TimeMachineException or OperationCanceledException)
        {
            if (error is TimeMachineException)
            {
                worker.Meter.CountFailedRequest("extend");
            }

            _lastError = error;
            return [];
        }
    }

    /// <returns>Whether the job may begin.</returns>
    private bool Apply(HeldJob job, LeaseResult result, TimeSpan sentAt)
    {
        // A response that has used up half of its lease is repeated: the job might have to stop at once.
        if (result is { Status: LeaseResult.Held, Length: { } lease } && worker.Now - sentAt < lease / 2)
        {
            job.Confirm(sentAt, lease, worker.Now);
            job.Verdict.SetResult(JobVerdict.Begin);
            return true;
        }

        if (result.Status is LeaseResult.Lost or LeaseResult.Cancelled or LeaseResult.TimedOut)
        {
            job.Verdict.SetResult(result.Status == LeaseResult.Lost ? JobVerdict.Drop : JobVerdict.Release);
        }

        return false;
    }

    /// <returns>Whether a pause of the offer begins.</returns>
    private bool CountPull(bool hasBegun)
    {
        lock (_gate)
        {
            _failedPullCount = hasBegun || !IsOffered ? 0 : _failedPullCount + 1;
            if (_failedPullCount < FailedPullsMax)
            {
                return false;
            }

            _failedPullCount = 0;
            _offeredFrom = worker.Now + OfferPause;
            return true;
        }
    }
}
