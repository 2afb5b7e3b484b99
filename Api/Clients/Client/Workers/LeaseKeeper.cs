namespace TimeMachine.Client;

/// <summary>Extends the leases of a worker's jobs, sends their progress, and cancels the jobs that must stop.
/// Thread-safe.</summary>
internal sealed class LeaseKeeper(WorkerParts worker)
{
    public const string MayHaveLapsed = "its lease may have lapsed";
    public const string WorkerStops = "the worker stops";
    private const string TimeoutIsOver = "the route's timeout is over";
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    /// <summary>Most jobs end before their first tick, so those of this time share one wake-up.</summary>
    private static readonly TimeSpan FirstTickMax = TimeSpan.FromMilliseconds(250);

    /// <summary>A cancel reaches the handler within this time.</summary>
    private static readonly TimeSpan RenewEveryMax = TimeSpan.FromSeconds(5);

    /// <summary>After a longer gap between two ticks, the process has stood still.</summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromMilliseconds(600);

    /// <summary>After a stall, a job runs at most this long until a node says that its lease is still held.</summary>
    private static readonly TimeSpan AskAfterStallMax = TimeSpan.FromSeconds(10);

    /// <summary>A lease counts from the first try of its request, so a late response would be of little use.</summary>
    private static readonly TimeSpan RequestMax = TimeSpan.FromSeconds(6);

    private readonly HashSet<HeldJob> _held = [];
    private readonly RepeatedFailure _failure = worker.NewFailure();
    private TimeSpan _tickAt;

    /// <summary>Wakes the loop, which sleeps while the worker holds no job; null while it runs. Its result is the time
    /// until the next tick.</summary>
    private TaskCompletionSource<TimeSpan>? _wake;

    public void Hold(HeldJob job)
    {
        lock (_held)
        {
            _tickAt = _held.Count == 0 ? worker.Now : _tickAt;
            _held.Add(job);
            _wake?.SetResult(job.ExtendAt - _tickAt > Tick ? Min(job.ExtendAt - _tickAt, FirstTickMax) : Tick);
            _wake = null;
        }
    }

    public void Drop(HeldJob job)
    {
        lock (_held)
        {
            _held.Remove(job);
        }
    }

    public void CutOffAll() => CutOff(static _ => true);

    /// <summary>A kill may follow before the time to finish is over, and would count as another crash of such a job.
    /// </summary>
    public void CutOffSuspects() => CutOff(static held => held.Job.IsSuspect);

    public async Task RunAsync(CancellationToken ended)
    {
        var requests = new List<Task>();
        while (!ended.IsCancellationRequested)
        {
            await WaitForTickAsync(ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            requests.RemoveAll(static request => request.IsCompletedSuccessfully);
            requests.AddRange(TakeDue().Chunk(WorkerCalls.LeasesMax).Select(due => ExtendAsync(due, ended)));
        }

        await Task.WhenAll(requests).ConfigureAwait(false);
    }

    private void CutOff(Func<HeldJob, bool> isChosen)
    {
        lock (_held)
        {
            _held.Where(isChosen).ToList().ForEach(static job => job.End(JobStopReason.WorkerStopping, WorkerStops));
        }
    }

    /// <summary>The node may have stood still too, or may know that this process has. It then still holds the lease.
    /// </summary>
    private static void GiveBack(HeldJob job, TimeSpan stall, TimeSpan now)
    {
        job.Grace ??= AskAfterStallMax;
        job.KeepUntil(Min(job.ValidUntil + stall, now + job.Grace.Value));
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static void CancelIfOver(HeldJob job, TimeSpan now)
    {
        if (now < job.TimeoutAt && now + Tick < job.ValidUntil)
        {
            return;
        }

        if (now + Tick >= job.TimeoutAt)
        {
            job.End(JobStopReason.TimedOut, TimeoutIsOver);
        }
        else
        {
            job.Cancel(JobStopReason.LeaseLost, MayHaveLapsed);
        }
    }

    private static void CancelIfEnded(HeldJob job, string? status)
    {
        if (status == LeaseResult.Cancelled)
        {
            job.Cancel(JobStopReason.Cancelled, "a client has cancelled it");
        }
        else if (status == LeaseResult.TimedOut)
        {
            job.End(JobStopReason.TimedOut, TimeoutIsOver);
        }
        else if (status == LeaseResult.Lost)
        {
            job.End(JobStopReason.LeaseLost, "its lease is lost");
        }
    }

    private async Task WaitForTickAsync(CancellationToken ended)
    {
        Task<TimeSpan>? wake;
        lock (_held)
        {
            _wake = _held.Count > 0 ? null : new(TaskCreationOptions.RunContinuationsAsynchronously);
            wake = _wake?.Task.WaitAsync(ended);
        }

        var pause = wake is null ? Tick : await wake.ConfigureAwait(false);
        await Task.Delay(pause, worker.Time, ended).ConfigureAwait(false);
    }

    /// <summary>A further stall uses only a part of the grace, so that an extend gets its chance. Under a debugger it
    /// uses none, because the runs between steps may be too short for a request.</summary>
    private TimeSpan CostOf(TimeSpan gap) =>
        gap > StallMin && worker.Options.IsDebugged() ? TimeSpan.Zero : Min(gap, StallMin);

    private List<Extension> TakeDue()
    {
        var due = new List<Extension>();
        lock (_held)
        {
            var now = worker.Now;
            var gap = now - _tickAt;
            _tickAt = now;
            foreach (var job in _held)
            {
                job.Grace -= CostOf(gap);
                if (gap > StallMin)
                {
                    GiveBack(job, gap, now);
                }

                CancelIfOver(job, now);
                var progress = job.Progress;
                var hasProgress = job.ExtendAt != TimeSpan.MaxValue && job.ProgressPace.IsDue(progress, now);
                if (hasProgress || now >= job.ExtendAt)
                {
                    job.ExtendAt = TimeSpan.MaxValue;
                    due.Add(new(job, hasProgress ? job.ProgressPace.Take(job.Job.Lease, progress!) : null));
                }
            }
        }

        return due;
    }

    private async Task ExtendAsync(Extension[] due, CancellationToken ended)
    {
        var sentAt = worker.Now;
        var results = await TryExtendAsync(due, ended).ConfigureAwait(false);
        lock (_held)
        {
            foreach (var (index, extension) in due.Index())
            {
                Apply(extension, results.ElementAtOrDefault(index), sentAt);
            }
        }
    }

    /// <returns>No results if the request has failed.</returns>
    private async Task<IReadOnlyList<LeaseResult>> TryExtendAsync(Extension[] due, CancellationToken ended)
    {
        using var limit = new CancellationTokenSource(RequestMax, worker.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, ended);
        var leases = due.Select(static one => one.Held.Job.Lease).ToList();
        var progress = due.Select(static one => one.Progress).OfType<ProgressEntry>().ToList();
        var length = worker.Options.DebugLease ?? worker.Options.Renewal;
        var body = new ExtendBody(leases, length, worker.Options.Name, progress.Count > 0 ? progress : null);
        try
        {
            var results = await worker.Calls.ExtendAsync(body, either.Token).ConfigureAwait(false);
            if (_failure.End())
            {
                worker.Log.Inform("Leases are extended again.");
            }

            return results;
        }
        catch (Exception error) when (error is TimeMachineException or OperationCanceledException)
        {
            if (!ended.IsCancellationRequested)
            {
                NoteFailure(due.Length, error);
            }

            await Task.Delay(2 * Tick, worker.Time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return [];
        }
    }

    private void NoteFailure(int leaseCount, Exception error)
    {
        worker.Meter.CountFailedRequest("extend");
        var reason = (error as TimeMachineException)?.Error.Message ?? "No node has responded in time.";
        if (_failure.Note(reason, (error as TimeMachineException)?.Error))
        {
            worker.Log.Warn($"{leaseCount} leases could not be extended. The worker tries again. {reason}", error);
        }
    }

    private void Apply(Extension extension, LeaseResult? result, TimeSpan sentAt)
    {
        var job = extension.Held;
        var isRenewed = result?.Status is LeaseResult.Held or LeaseResult.Cancelled;
        job.ProgressPace.IsPaused = !isRenewed;
        if (extension.Progress is not null)
        {
            job.ProgressPace.OnResponse(isStored: isRenewed, worker.Now);
        }

        if (isRenewed && result!.Length is { } length)
        {
            job.KeepUntil(sentAt + length);
            job.Grace = null;
            job.ExtendAt = sentAt + Min(length / 3, RenewEveryMax);
        }
        else if (result?.Status is not (LeaseResult.Lost or LeaseResult.TimedOut))
        {
            job.ExtendAt = TimeSpan.Zero;
        }

        CancelIfEnded(job, result?.Status);
    }

    private sealed record Extension(HeldJob Held, ProgressEntry? Progress);
}
