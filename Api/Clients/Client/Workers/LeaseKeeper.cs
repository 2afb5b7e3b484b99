namespace TimeMachine.Client;

/// <summary>Extends the leases of a worker's jobs, and cancels the jobs that must stop. Thread-safe.</summary>
internal sealed class LeaseKeeper(WorkerCalls calls, WorkerOptions options, TimeProvider time)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(30);

    /// <summary>A cancel reaches the handler within this time.</summary>
    private static readonly TimeSpan RenewEvery = TimeSpan.FromSeconds(5);

    /// <summary>A lease counts from the first try of its request, so a late response would be of little use.</summary>
    private static readonly TimeSpan RequestMax = TimeSpan.FromSeconds(6);

    private readonly HashSet<HeldJob> _held = [];
    private readonly long _begun = time.GetTimestamp();

    /// <summary>The time since the start of the worker.</summary>
    public TimeSpan Now => time.GetElapsedTime(_begun);

    public void Hold(HeldJob job)
    {
        lock (_held)
        {
            _held.Add(job);
        }
    }

    public void Drop(HeldJob job)
    {
        lock (_held)
        {
            _held.Remove(job);
        }
    }

    public void CancelAll(string reason)
    {
        lock (_held)
        {
            _held.ToList().ForEach(job => job.Cancel(reason, options));
        }
    }

    public async Task RunAsync(CancellationToken ended)
    {
        var requests = new List<Task>();
        while (!ended.IsCancellationRequested)
        {
            await Task.Delay(Tick, time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            requests.RemoveAll(static request => request.IsCompletedSuccessfully);
            requests.AddRange(TakeDue().Chunk(WorkerCalls.LeasesMax).Select(jobs => ExtendAsync(jobs, ended)));
        }

        await Task.WhenAll(requests).ConfigureAwait(false);
    }

    private List<HeldJob> TakeDue()
    {
        var (due, now) = (new List<HeldJob>(), Now);
        lock (_held)
        {
            foreach (var job in _held)
            {
                if (now >= job.TimeoutAt || now + Tick >= job.ValidUntil)
                {
                    var isTimeout = now + Tick >= job.TimeoutAt;
                    job.Cancel(isTimeout ? "the route's timeout is over" : "its lease may have lapsed", options);
                }

                if (now >= job.ExtendAt)
                {
                    job.ExtendAt = TimeSpan.MaxValue;
                    due.Add(job);
                }
            }
        }

        return due;
    }

    private async Task ExtendAsync(HeldJob[] jobs, CancellationToken ended)
    {
        var sentAt = Now;
        var results = await TryExtendAsync(jobs, ended).ConfigureAwait(false);
        lock (_held)
        {
            foreach (var (index, job) in jobs.Index())
            {
                Apply(job, results.ElementAtOrDefault(index), sentAt);
            }
        }
    }

    /// <returns>No results if the request has failed.</returns>
    private async Task<IReadOnlyList<LeaseResult>> TryExtendAsync(HeldJob[] jobs, CancellationToken ended)
    {
        using var limit = new CancellationTokenSource(RequestMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, ended);
        try
        {
            var body = new ExtendBody([.. jobs.Select(static job => job.Job.Lease)], Length, options.Name);
            return await calls.ExtendAsync(body, either.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is TimeMachineException or OperationCanceledException)
        {
            if (!ended.IsCancellationRequested)
            {
                options.OnError?.Invoke($"{jobs.Length} leases could not be extended. The worker tries again.", error);
            }

            await Task.Delay(2 * Tick, time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return [];
        }
    }

    private void Apply(HeldJob job, LeaseResult? result, TimeSpan sentAt)
    {
        if (result is { Status: LeaseResult.Held or LeaseResult.Cancelled, Length: { } length })
        {
            (job.ValidUntil, job.ExtendAt) = (sentAt + length, sentAt + RenewEvery);
        }
        else if (result?.Status is not (LeaseResult.Lost or LeaseResult.TimedOut))
        {
            job.ExtendAt = TimeSpan.Zero;
        }

        var reason = result?.Status switch
        {
            LeaseResult.Cancelled => "a client has cancelled it",
            LeaseResult.TimedOut => "the route's timeout is over",
            LeaseResult.Lost => "its lease is lost",
            _ => null,
        };
        if (reason is not null)
        {
            job.Cancel(reason, options);
        }
    }
}
