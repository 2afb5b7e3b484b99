namespace TimeMachine.Client;

/// <summary>Sends the pulls of one run of a worker, and decides what the worker waits for between them.</summary>
/// <remarks>A worker that shares a watcher leaves the waiting to it after an empty or failed pull. Under a limit on
/// handlers, it does so after each pull, because a pull that waits would keep slots from the other workers.</remarks>
/// <param name="worker">The worker.</param>
/// <param name="stop">Ends a pause.</param>
/// <param name="overdue">Ends an open pull.</param>
internal sealed class Puller(WorkerParts worker, CancellationToken stop, CancellationToken overdue)
{
    /// <summary>A stopping worker awaits its pull, because the response may have jobs. So a pull is short.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    /// <summary>A route may have due jobs that its own limits hold back. Its pulls then leave the shared slots to
    /// other routes for this much longer after each empty one.</summary>
    private static readonly TimeSpan EmptyPauseStep = TimeSpan.FromMilliseconds(100);

    private const int EmptyPauseStepsMax = 5;
    private const int StreamJobsMax = 64;

    private TimeSpan _pause;
    private bool _isIdle = !worker.Share.IsAlone;
    private int _emptyCount;

    /// <summary>Completes when a report since the last pull has freed a place in a lane, or in the route's concurrency.
    /// </summary>
    private volatile TaskCompletionSource _unblocked = new();

    private HandlerSlots? Slots => worker.Share.Slots;

    /// <summary>Whether the worker keeps the lock of its exclusive group for the job of the next pull.</summary>
    private bool KeepsLock => worker.Exclusive is { KeepsLock: true };

    /// <summary>Ends the pause after empty pulls. Thread-safe.</summary>
    public void OnJobsUnblocked() => _unblocked.TrySetResult();

    /// <summary>Waits until the next pull is worth sending.</summary>
    /// <returns>The most jobs that it should ask for; 0 if the worker stops, or must wait again.</returns>
    public async Task<int> WaitAsync()
    {
        if (KeepsLock)
        {
            return 1;
        }

        await PauseAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var wokenCount = _isIdle && worker.Share.Watcher is { } watcher
            ? await watcher.WaitAsync(new IdleWorker(worker.Route, OnIdle), stop).ConfigureAwait(false)
            : 1;
        if (wokenCount == 0 || stop.IsCancellationRequested || await IsExcludedAsync().ConfigureAwait(false))
        {
            return 0;
        }

        if (Slots is null)
        {
            return int.MaxValue;
        }

        return _emptyCount > 1 ? 1 : Math.Max(1, Slots.Limit / wokenCount);
    }

    /// <returns>Null if the pull has failed.</returns>
    /// <exception cref="TimeMachineException">A node has refused a standalone worker.</exception>
    public async Task<PulledJobs?> TryPullAsync(int freeCount, bool offersReceipts)
    {
        try
        {
            _unblocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var wait = Slots is null && !KeepsLock ? Wait : TimeSpan.Zero;
            var body = new PullBody(freeCount, wait, worker.Options.Name);
            var sentAt = worker.Now;
            var pulled = await worker.Calls.PullAsync(body, offersReceipts, stop, overdue).ConfigureAwait(false);
            NoteSuccess();
            PlanNext(hasJobs: pulled.Jobs.Count > 0);
            if (IsOfStream(pulled, freeCount, worker.Now - sentAt))
            {
                _pause = worker.Options.PullInterval;
            }

            return pulled;
        }
        catch (OperationCanceledException) when (overdue.IsCancellationRequested)
        {
            return null;
        }
        catch (TimeMachineException error) when (worker.Options.IsHosted || !IsFinal(error))
        {
            _pause = Note(error);
            _isIdle = true;
            _emptyCount = 0;
            return null;
        }
    }

    private static bool IsFinal(TimeMachineException error) => error.Error.RefusesWorker
        || (error.InnerException as ObjectDisposedException)?.ObjectName == typeof(HttpClient).FullName;

    private Task PauseAsync() => _emptyCount > 1 && _pause > TimeSpan.Zero
        ? _unblocked.Task.WaitAsync(_pause, worker.Time, stop)
        : Task.Delay(_pause, worker.Time, stop);

    /// <summary>Without watches, only a pull tells whether a job is due, and keeps the worker listed.</summary>
    private async Task<bool> IsExcludedAsync() =>
        worker is { Exclusive: { } exclusive, Share.Watcher.IsOff: false }
        && await exclusive.IsBusyAsync(stop).ConfigureAwait(false);

    /// <summary>Returns whether jobs arrive as a steady stream. A full or large pull suggests a backlog instead, and so
    /// do jobs that a lane or the route's concurrency holds back.</summary>
    private bool IsOfStream(PulledJobs pulled, int freeCount, TimeSpan waited) =>
        waited < worker.Options.PullInterval && pulled is { Jobs.Count: > 0, AwaitsReports: false }
        && pulled.Jobs.Count < Math.Min(freeCount, StreamJobsMax);

    private void PlanNext(bool hasJobs)
    {
        _isIdle = !hasJobs || Slots is not null || worker.Exclusive is not null;
        _emptyCount = hasJobs ? 0 : Math.Min(_emptyCount + 1, EmptyPauseStepsMax + 1);
        _pause = Slots is not null && _emptyCount > 1 ? (_emptyCount - 1) * EmptyPauseStep : TimeSpan.Zero;
    }

    private void OnIdle(TimeMachineException? error)
    {
        if (error is null)
        {
            NoteSuccess();
        }
        else
        {
            Note(error);
        }
    }

    private void NoteSuccess()
    {
        if (worker.Health.Pulls.End() | worker.Health.Refusals.End())
        {
            worker.Log.Inform("Jobs can be pulled again.");
        }
    }

    /// <returns>The pause before the next try.</returns>
    private TimeSpan Note(TimeMachineException error)
    {
        worker.Meter.CountFailedRequest("pull");
        return IsFinal(error) ? NoteRefusal(error) : NoteFailure(error.Error);
    }

    private TimeSpan NoteRefusal(TimeMachineException error)
    {
        var text = $"The cluster refuses the worker. The worker tries again. {error.Message}";
        if (worker.Health.Refusals.Note(text, error.Error))
        {
            worker.Log.Error(text);
        }

        return RepeatedFailure.PauseMax;
    }

    private TimeSpan NoteFailure(RequestError error)
    {
        var text = $"No jobs can be pulled. The worker tries again. {error.Message}";
        if (!stop.IsCancellationRequested && worker.Health.Pulls.Note(text, error))
        {
            worker.Log.Warn(text);
        }

        return worker.Health.Pulls.PauseAfter(error);
    }
}
