using System.Diagnostics;

namespace TimeMachine.Client;

/// <summary>One run of a worker, from its first pull until its last job is settled.</summary>
internal sealed class WorkerRun(WorkerCalls calls, WorkerOptions options, TimeProvider time, JobHandler handler)
    : IDisposable
{
    /// <summary>A stopping worker awaits its pull, because the response may have jobs. So a pull is short.</summary>
    private static readonly TimeSpan PullWait = TimeSpan.FromSeconds(2);

    /// <summary>The leases of a slower pull may have lapsed, so they are extended before their jobs begin.</summary>
    private static readonly TimeSpan PromptPullMax = PullWait + TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan PullPause = TimeSpan.FromSeconds(2);

    /// <summary>How long canceled handlers may take to end, and their reports to arrive.</summary>
    private static readonly TimeSpan LastWait = TimeSpan.FromSeconds(5);

    private static readonly ActivitySource Traces = new("TimeMachine.Client");
    private readonly SemaphoreSlim _free = new(options.Slots);
    private readonly LeaseKeeper _keeper = new(calls, options, time);
    private readonly List<Task> _running = [];
    private readonly List<Task> _confirming = [];

    /// <summary>Ends the open receipts after a stop, or after the cluster has refused the worker.</summary>
    private readonly CancellationTokenSource _ending = new();

    private Receipts Receipts => field ??= new(calls, options, time, _keeper);

    private ReportPace Pace => field ??= new(time, () => 2 * _free.CurrentCount > options.Slots);

    private Settler Settler => field ??= new(calls, options, time, Pace);

    public async Task RunAsync(CancellationToken stop)
    {
        using var ended = new CancellationTokenSource();
        using var stopping = stop.Register(_ending.Cancel);
        using var threads = new ReservedThreads(options.Slots);
        var background = Task.WhenAll(_keeper.RunAsync(ended.Token), Settler.RunAsync(ended.Token));
        try
        {
            await PullAllAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            await _ending.CancelAsync().ConfigureAwait(false);
            await EndJobsAsync().ConfigureAwait(false);
            await ended.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll([background, .. _confirming]).ConfigureAwait(false);
        }
    }

    /// <summary>Runs a handler, and turns its result or its exception into a report.</summary>
    public static async Task<Settlement> HandleAsync(JobHandler handler, HeldJob held, WorkerOptions options)
    {
        var job = held.Job;
        var isTraced = ActivityContext.TryParse(job.TraceParent, job.TraceState, isRemote: true, out var parent);
        using var activity = Traces.StartActivity(job.Collection, ActivityKind.Consumer, isTraced ? parent : default);
        try
        {
            var result = await handler(job, held.Token).ConfigureAwait(false);
            if ((result ?? throw new InvalidOperationException("The handler returned null.")).IsNever)
            {
                options.OnError?.Invoke($"The job {job.Collection}/{job.Id} is given up. {result.Reason}".Trim(), null);
            }

            return Settlement.Of(job, result);
        }
#pragma warning disable CA1031 // Whatever a handler throws fails only its own job.
        catch (Exception error)
#pragma warning restore CA1031
        {
            var text = error is OperationCanceledException && held.WhyCanceled is { } reason
                ? $"The job had to stop, because {reason}."
                : error.Message;
            activity?.SetStatus(ActivityStatusCode.Error, text);
            options.OnError?.Invoke($"The job {job.Collection}/{job.Id} has failed: {text}", error);
            return Settlement.Failure(job, text);
        }
    }

    public void Dispose()
    {
        _free.Dispose();
        _ending.Dispose();
    }

    private async Task PullAllAsync(CancellationToken stop)
    {
        using var overdue = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        using var stopping = stop.Register(() => overdue.CancelAfter(PullWait + PullPause));
        while (!stop.IsCancellationRequested)
        {
            await _free.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested)
            {
                return;
            }

            // Only this loop takes slots, so the count can only rise meanwhile.
            _free.Release();
            await PullOnceAsync(stop, overdue.Token).ConfigureAwait(false);
            Pace.OnSlotsTaken();
            if (_running.Count > 2 * options.Slots)
            {
                _running.RemoveAll(static job => job.IsCompletedSuccessfully);
            }
        }
    }

    private async Task PullOnceAsync(CancellationToken stop, CancellationToken overdue)
    {
        var sentAt = _keeper.Now;
        if (await TryPullAsync(stop, overdue).ConfigureAwait(false) is not { Jobs.Count: > 0 } pulled)
        {
            return;
        }

        var pulledAt = _keeper.Now;
        var jobs = pulled.Jobs.Select(job => new ArrivedJob(new HeldJob(job, pulledAt))).ToList();
        if (pulled.AwaitsReceipts || pulledAt - sentAt > PromptPullMax)
        {
            _confirming.RemoveAll(static pull => pull.IsCompletedSuccessfully);
            _confirming.Add(Receipts.ConfirmAsync(jobs, _ending.Token));
        }
        else
        {
            jobs.ForEach(static job => job.Verdict.SetResult(JobVerdict.Begin));
        }

        foreach (var job in jobs)
        {
            await _free.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            _running.Add(RunJobAsync(job, stop));
        }
    }

    private async Task<PulledJobs?> TryPullAsync(CancellationToken stop, CancellationToken overdue)
    {
        try
        {
            return await calls.PullAsync(_free.CurrentCount, PullWait, options.Name, Receipts.IsOffered, overdue)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (overdue.IsCancellationRequested)
        {
            return null;
        }
        catch (TimeMachineException error) when (error.Error.IsTransient || error.Code == RequestError.RouteNotFound)
        {
            options.OnError?.Invoke($"No jobs can be pulled. The worker tries again. {error.Error.Message}", null);
            await Task.Delay(PullPause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }
    }

    /// <summary>A job keeps its slot and its lease until the cluster has its report.</summary>
    private async Task RunJobAsync(ArrivedJob job, CancellationToken stop)
    {
        var held = job.Held;
        var verdict = await job.Verdict.Task.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        if (verdict == JobVerdict.Begin)
        {
            _keeper.Hold(held);
        }

        if (verdict != JobVerdict.Drop)
        {
            var settlement = verdict == JobVerdict.Release || stop.IsCancellationRequested
                ? Settlement.Release(held.Job)
                : await Task.Run(() => HandleAsync(handler, held, options), CancellationToken.None)
                    .ConfigureAwait(false);
            await Settler.SettleAsync(held.Job, settlement).ConfigureAwait(false);
        }

        _keeper.Drop(held);
        _free.Release();
    }

    private async Task EndJobsAsync()
    {
        var all = Task.WhenAll(_running);
        await all.WaitAsync(options.StopWithin, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _keeper.CancelAll("the worker stops");
        await all.WaitAsync(LastWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_running.Count(static job => !job.IsCompletedSuccessfully) is > 0 and var count)
        {
            options.OnError?.Invoke($"The worker stops with {count} unsettled jobs. Their leases will lapse.", null);
        }
    }
}
