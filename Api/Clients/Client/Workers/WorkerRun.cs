using System.Diagnostics;

namespace TimeMachine.Client;

/// <summary>One run of a worker, from its first pull until its last job is settled.</summary>
internal sealed class WorkerRun(WorkerParts worker, JobRunner runner, JobHandler handler, WorkerStop stop) : IDisposable
{
    /// <summary>The leases of a slower pull may have lapsed, so they are extended before their jobs begin.</summary>
    private static readonly TimeSpan PromptPullMax = Puller.Wait + TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan BlockedPause = TimeSpan.FromMilliseconds(250);

    private static readonly JobOutcome OtherSuspect =
        JobOutcome.Decline.Because("This process already runs another job whose last workers have died.");

    private readonly ProcessJobs _process = worker.Options.Process;
    private readonly BusyReports _busy = new(worker);
    private readonly SemaphoreSlim _free = new(worker.Options.Slots);

    /// <summary>Limits the jobs that are running or not yet reported. A slot is already freed when the handler ends, so
    /// the next pull does not wait for reports. This limit stops the pulls of a worker that cannot report.</summary>
    private readonly SemaphoreSlim _room = new(2 * worker.Options.Slots);

    private readonly Settler _settler = new(worker);
    private readonly OpenReports _reports = new(worker);
    private readonly LeaseKeeper _keeper = new(worker);
    private readonly Puller _puller = new(worker, stop.Begun, stop.PullOverdue);
    private readonly Receipts _receipts = new(worker);
    private readonly RepeatedFailure _lateJobs = new(worker.Time);
    private readonly ReservedThreads _threads = new();
    private readonly List<Task> _confirming = [];

    /// <summary>The jobs that are not settled yet, and some that are. Guarded by itself.</summary>
    private readonly List<Task> _jobs = [];

    public async Task RunAsync()
    {
        // Otherwise each job without a trace would join that of the worker's caller.
        Activity.Current = null;
        using var ended = new CancellationTokenSource();
        using var begun = stop.Begun.Register(_keeper.CutOffSuspects);
        using var cutOff = stop.CutOff.Register(_keeper.CutOffAll);
        var background = Task.WhenAll(_keeper.RunAsync(ended.Token), _settler.RunAsync(ended.Token));
        try
        {
            while (await WaitForRoomAsync().ConfigureAwait(false))
            {
                var jobsMax = await _puller.WaitAsync().ConfigureAwait(false);
                await PullOnceAsync(jobsMax).ConfigureAwait(false);
            }
        }
        finally
        {
            stop.Begin();
            await EndJobsAsync().ConfigureAwait(false);
            await (worker.Exclusive?.LeaveAsync() ?? Task.CompletedTask).ConfigureAwait(false);
            await ended.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll([background, .. _confirming]).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _free.Dispose();
        _room.Dispose();
        _threads.Dispose();
    }

    /// <returns>False if the worker stops.</returns>
    private async Task<bool> WaitForRoomAsync()
    {
        await _busy.FollowAsync(_free.WaitAsync(stop.Begun), _busy.DescribeOwnSlots).ConfigureAwait(false);
        await _busy.FollowAsync(_room.WaitAsync(stop.Begun), _busy.DescribeOwnSlots).ConfigureAwait(false);
        await _busy.FollowAsync(WaitForSlowReportsAsync(), _busy.DescribeOwnSlots).ConfigureAwait(false);
        if (worker.Health.IsFullOfAbandoned && !stop.HasBegun)
        {
            await WaitForAbandonedAsync().ConfigureAwait(false);
        }

        if (worker.Exclusive is { } exclusive)
        {
            var wait = exclusive.WaitAsync(stop.Begun);
            await _busy.FollowAsync(wait, exclusive.DescribeHolder).ConfigureAwait(false);
            await wait.ConfigureAwait(false);
        }

        await _busy.FollowAsync(_process.WaitAsync(worker, stop.Begun), _busy.DescribeSuspect).ConfigureAwait(false);
        if (stop.HasBegun)
        {
            return false;
        }

        // Only the loop of pulls takes slots, so the counts can only rise meanwhile.
        _free.Release();
        _room.Release();
        return true;
    }

    /// <summary>The caller has taken one free slot.</summary>
    private async Task WaitForSlowReportsAsync()
    {
        while (!stop.HasBegun && _reports.ListSlow() is var slow && slow.Count > _free.CurrentCount)
        {
            await ((Task)Task.WhenAny(slow)).WaitAsync(BlockedPause, worker.Time, stop.Begun)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WaitForAbandonedAsync()
    {
        var text = $"The worker pulls no more jobs, because {WorkerHealth.AbandonedMax} abandoned handlers still run.";
        if (!worker.Options.IsHosted)
        {
            throw new InvalidOperationException(text);
        }

        worker.Log.Error(text);
        await _busy.FollowAsync(WaitWhileFullOfAbandonedAsync(), _busy.DescribeAbandoned).ConfigureAwait(false);
    }

    private async Task WaitWhileFullOfAbandonedAsync()
    {
        while (worker.Health.IsFullOfAbandoned && !stop.HasBegun)
        {
            await Task.Delay(BlockedPause, worker.Time, stop.Begun)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>The number of jobs that may begin; 0 if the worker stops.</returns>
    private async Task<int> ReserveAsync(int jobsMax)
    {
        var freeCount = Math.Max(0, _free.CurrentCount - _reports.ListSlow().Count);
        var count = Math.Min(jobsMax, Math.Min(freeCount, _room.CurrentCount));
        if (count == 0 || worker.Share.Slots is not { } shared)
        {
            return count;
        }

        var taking = shared.TakeAsync(worker, count, stop.Begun);
        await _busy.FollowAsync(taking, _busy.DescribeSharedSlots).ConfigureAwait(false);
        return await taking.ConfigureAwait(false);
    }

    private async Task PullOnceAsync(int jobsMax)
    {
        var count = await ReserveAsync(jobsMax).ConfigureAwait(false);
        var sentAt = worker.Now;
        var pulled = count > 0 ? await _puller.TryPullAsync(count, _receipts.IsOffered).ConfigureAwait(false) : null;
        worker.Share.Slots?.Return(worker, count - (pulled?.Jobs.Count ?? 0));
        if (pulled is not { Jobs.Count: > 0 })
        {
            return;
        }

        var busyCount = worker.Options.Slots - _free.CurrentCount + pulled.Jobs.Count;
        _threads.RaiseTo(worker.Share.Slots is null ? busyCount : 0);
        var pulledAt = worker.Now;
        var jobs = pulled.Jobs
            .Select(job => new HeldJob(job, pulledAt, worker.Log)
            {
                IsAwaited = pulled.AwaitsReports,
                OnSlotFreed = FreeSlot,
            })
            .ToList();
        var admitted = _process.Admit(worker, jobs);
        admitted.ForEach(LogLapses);
        if (admitted.Count > 0 && (pulled.AwaitsReceipts || pulledAt - sentAt > PromptPullMax))
        {
            _confirming.RemoveAll(static pull => pull.IsCompletedSuccessfully);
            _confirming.Add(_receipts.ConfirmAsync(admitted, stop.Begun));
        }
        else
        {
            admitted.ForEach(static job => job.Verdict.SetResult(JobVerdict.Begin));
        }

        foreach (var job in jobs)
        {
            await _free.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            await _room.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            Track(RunJobAsync(job));
        }
    }

    private void FreeSlot()
    {
        worker.Share.Slots?.Return(worker, 1);
        _free.Release();
    }

    /// <summary>This comes before the receipt, so that a buffered log can write it before the next crash.</summary>
    private void LogLapses(HeldJob held)
    {
        if (held.Job.Lapses is > 0 and var count)
        {
            var times = count == 1 ? "" : $", {count} times in a row";
            worker.Log.Warn($"The job {held.Name} was running when its worker was lost{times}. It runs again.");
        }
    }

    private async Task RunJobAsync(HeldJob job)
    {
        try
        {
            await RunInRoomAsync(job).ConfigureAwait(false);
            if (job.DelayedReport is { } report)
            {
                var settlement = await report.WaitAsync(CancellationToken.None).ConfigureAwait(false);
                await _settler.SettleAsync(job, settlement).ConfigureAwait(false);
            }
        }
        finally
        {
            _keeper.Drop(job);
            if (job.IsAwaited)
            {
                _puller.OnJobsUnblocked();
            }
        }
    }

    /// <summary>A job counts against <see cref="_room"/> until the cluster has its report, unless the report is
    /// delayed.</summary>
    private async Task RunInRoomAsync(HeldJob job)
    {
        try
        {
            if (await RunInSlotAsync(job).ConfigureAwait(false) is { } settlement)
            {
                await _reports.FollowAsync(_settler.SettleAsync(job, settlement)).ConfigureAwait(false);
            }
        }
        finally
        {
            _process.Remove(job);
            _room.Release();
        }
    }

    private async Task<Settlement?> RunInSlotAsync(HeldJob job)
    {
        try
        {
            return await HandleAsync(job).ConfigureAwait(false);
        }
        finally
        {
            job.FreeSlot();
        }
    }

    /// <returns>Null if there is nothing to report.</returns>
    private async Task<Settlement?> HandleAsync(HeldJob held)
    {
        // The job waits for its thread here, so that it is checked after that wait.
        var verdict = await held.Verdict.Task.WaitAsync(CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (verdict == JobVerdict.Begin)
        {
            _keeper.Hold(held);
        }

        if (verdict == JobVerdict.Drop)
        {
            return null;
        }

        if (verdict == JobVerdict.Decline)
        {
            return runner.ReportOf(held, OtherSuspect);
        }

        return verdict == JobVerdict.Begin && MayBegin(held)
            ? await runner.RunAsync(held, handler, () => ReportLateDone(held)).ConfigureAwait(false)
            : new Settlement(held.Job.Lease, Settlement.Release);
    }

    private bool MayBegin(HeldJob held)
    {
        var isLate = worker.Now > held.BeginBy;
        if (isLate && _lateJobs.Note(held.Name))
        {
            worker.Log.Warn(
                $"The job {held.Name} is released, because it has waited too long for a thread. Use fewer slots, or "
                + "handlers that do not block.");
        }

        return !isLate && !stop.HasBegun;
    }

    private void ReportLateDone(HeldJob held) =>
        Track(_settler.SettleAsync(held, Settlement.Of(held, JobOutcome.Done)));

    private void Track(Task job)
    {
        lock (_jobs)
        {
            if (_jobs.Count > 4 * worker.Options.Slots)
            {
                _jobs.RemoveAll(static other => other.IsCompletedSuccessfully);
            }

            _jobs.Add(job);
        }
    }

    private List<Task> Unsettled()
    {
        lock (_jobs)
        {
            return _jobs.FindAll(static job => !job.IsCompleted);
        }
    }

    private async Task EndJobsAsync()
    {
        while (!stop.Over.IsCancellationRequested && Unsettled() is [_, ..] jobs)
        {
            await Task.WhenAll(jobs).WaitAsync(stop.Over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (Unsettled().Count is > 0 and var count)
        {
            worker.Log.Warn($"The worker stops with {count} unsettled jobs. Their leases will lapse.");
        }
    }
}
