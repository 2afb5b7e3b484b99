namespace TimeMachine.Client;

/// <summary>Makes a worker's wait for room visible: in the cluster's list of workers, and later in its log and health.
/// </summary>
internal sealed class BusyReports(WorkerParts worker)
{
    private const int NamesMax = 10;

    /// <summary>A node lists a worker for 30 s after a call.</summary>
    private static readonly TimeSpan SendEvery = TimeSpan.FromSeconds(5);

    /// <summary>The time in which the nodes may announce due jobs.</summary>
    private static readonly TimeSpan WatchFor = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan NameAfter = TimeSpan.FromMinutes(1);

    public string DescribeOwnSlots() => $"All its slots are held by {JobsOf(other => other == worker)}.";

    public string DescribeSharedSlots() =>
        $"All slots of HandlersMax are held by {JobsOf(other => other.Share.Slots == worker.Share.Slots)}.";

    public string DescribeAbandoned() => $"Abandoned handlers still run {TextOf(worker.Health.NamesOfAbandoned())}.";

    public string DescribeSuspect() => $"It waits for {JobsOf(static _ => true)}, because a suspect runs alone.";

    /// <summary>Returns when a wait has ended, in whatever way.</summary>
    /// <param name="wait">The wait.</param>
    /// <param name="describe">Returns a sentence that names the jobs for which the worker waits.</param>
    public async Task FollowAsync(Task wait, Func<string> describe)
    {
        var since = worker.Now;
        await wait.WaitAsync(SendEvery, worker.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (wait.IsCompleted)
        {
            return;
        }

        using var ended = new CancellationTokenSource();
        var reports = ReportAsync(since, describe, ended.Token);
        await wait.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync().ConfigureAwait(false);
        await reports.ConfigureAwait(false);
        worker.Health.Blockage = null;
    }

    private static string TextOf(List<string> jobs)
    {
        var rest = jobs.Count > NamesMax ? $" and {jobs.Count - NamesMax} more" : "";
        return $"the {(jobs.Count == 1 ? "job" : "jobs")} {string.Join(", ", jobs.Take(NamesMax))}{rest}";
    }

    private string JobsOf(Func<WorkerParts, bool> isIncluded) => TextOf(worker.Options.Process.NamesOf(isIncluded));

    private async Task ReportAsync(TimeSpan since, Func<string> describe, CancellationToken ended)
    {
        var hasInformed = false;
        var hasWarned = false;
        while (!ended.IsCancellationRequested)
        {
            var hasDueJobs = await SendAsync(ended).ConfigureAwait(false);
            if (worker.Now - since >= NameAfter && !ended.IsCancellationRequested)
            {
                var text = $"The worker has been busy for {(long)(worker.Now - since).TotalSeconds} s. {describe()}";
                var blockage = $"{text} Due jobs wait.";
                if (hasDueJobs && !hasWarned)
                {
                    worker.Log.Warn(blockage);
                }
                else if (!hasInformed)
                {
                    worker.Log.Inform(text);
                }

                worker.Health.Blockage = hasDueJobs ? blockage : null;
                hasInformed = true;
                hasWarned |= hasDueJobs;
            }

            await Task.Delay(SendEvery, worker.Time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Whether due jobs may be waiting.</returns>
    private async Task<bool> SendAsync(CancellationToken ended)
    {
        try
        {
            var body = new WatchBody([worker.Route], WatchFor, worker.Options.Name);
            return (await worker.Calls.SendBusyAsync(body, ended).ConfigureAwait(false)).Ready.Count > 0;
        }
        catch (Exception error) when (error is TimeMachineException or OperationCanceledException)
        {
            // The extends of the running jobs report an outage. A proxy may also refuse only watches.
            return true;
        }
    }
}
