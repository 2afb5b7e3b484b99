using System.Threading.Channels;

namespace TimeMachine.Client;

/// <summary>Reports ended jobs to the cluster. Reports that accumulate during a request share the next one.
/// Thread-safe.</summary>
/// <remarks>The worker's limits on unsettled jobs and on abandoned handlers limit the waiting reports.</remarks>
internal sealed class Settler(WorkerParts worker)
{
    /// <summary>A vnode without a leader delays its request for seconds. The others continue.</summary>
    private const int RequestsMax = 4;

    /// <summary>A request takes no further report at this length. It then stays below 1 MiB, a usual limit of proxies.
    /// </summary>
    private const int RequestCharsMax = 128 * 1_024;

    /// <summary>After so many rejections by a proxy, a report is sent alone. After one more, it loses its texts.
    /// </summary>
    private const int SharedRejectionsMax = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private readonly Channel<Report> _reports = Channel.CreateUnbounded<Report>();
    private readonly RepeatedFailure _refusal = worker.NewFailure();
    private readonly ReportPace _pace = new(worker.Time, worker.Options.Slots);

    /// <summary>The open reports that a proxy has rejected. Other reports' success is no recovery for them.</summary>
    private int _rejectedCount;

    /// <summary>Completes when the cluster has the report, or has refused it for good.</summary>
    public Task SettleAsync(HeldJob held, Settlement settlement)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Add(new Report(held, settlement, ended));
        return ended.Task;
    }

    public async Task RunAsync(CancellationToken ended)
    {
        var requests = new List<Task>();
        try
        {
            while (await _reports.Reader.WaitToReadAsync(ended).ConfigureAwait(false))
            {
                await _pace.WaitAsync().ConfigureAwait(false);
                requests.RemoveAll(static request => request.IsCompletedSuccessfully);
                if (requests.Count == RequestsMax)
                {
                    await Task.WhenAny(requests).Unwrap().ConfigureAwait(false);
                }
                else
                {
                    requests.Add(SendOrPutBackAsync(TakeWaiting(), ended));
                }
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The worker has logged the jobs that it leaves unsettled.
            await Task.WhenAll(requests).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static bool MayJoin(Report next, List<Report> others) =>
        others is not [var first, ..] || !(first.IsAlone || next.IsAlone);

    private void Add(Report report)
    {
        _pace.Add(report.IsUrgent);
        _reports.Writer.TryWrite(report);
    }

    private async Task SendOrPutBackAsync(List<Report> reports, CancellationToken ended)
    {
        if (await SendAsync(reports, ended).ConfigureAwait(false) is [_, ..] again)
        {
            await Task.Delay(worker.Health.Reports.Pause ?? Pause, worker.Time, ended).ConfigureAwait(false);
            again.ForEach(Add);
        }
    }

    private List<Report> TakeWaiting()
    {
        var reports = new List<Report>();
        var charCount = 0;
        while (reports.Count < WorkerCalls.LeasesMax && charCount < RequestCharsMax
            && _reports.Reader.TryPeek(out var next) && MayJoin(next, reports)
            && _reports.Reader.TryRead(out var report))
        {
            reports.Add(report);
            _pace.Remove(report.IsUrgent);
            charCount += report.Settlement.CharCount;
        }

        return reports;
    }

    /// <returns>The reports to send again.</returns>
    private async Task<List<Report>> SendAsync(List<Report> reports, CancellationToken ended)
    {
        try
        {
            var body = SettleBody.Of(reports.ConvertAll(static one => (one.Held, one.Settlement)), worker.Options.Name);
            var results = await worker.Calls.SettleAsync(body, ended).ConfigureAwait(false);
            var again = reports.Where((report, index) => !TryEnd(report, results.ElementAtOrDefault(index))).ToList();
            if (Volatile.Read(ref _rejectedCount) == 0 && (worker.Health.Reports.End() | _refusal.End()))
            {
                worker.Log.Inform("Jobs are settled again.");
            }

            return again;
        }
        catch (TimeMachineException error) when (error.Error.RefusesWorker)
        {
            worker.Health.Reports.End();
            NoteFailure(_refusal, $"{reports.Count} jobs could not be settled. Their leases will lapse.", error);
            reports.ForEach(End);
            return [];
        }
        catch (TimeMachineException error)
        {
            var text = $"{reports.Count} jobs could not be settled. The worker tries again.";
            NoteFailure(worker.Health.Reports, text, error);
            var isRejected = error.Error is { IsTransient: false, Code: not ['E', _, _, _] };
            return isRejected ? reports.ConvertAll(Reject) : reports;
        }
    }

    private Report Reject(Report report)
    {
        if (report.RejectionCount == 0)
        {
            Interlocked.Increment(ref _rejectedCount);
        }

        var settlement = report.IsAlone ? report.Settlement.WithoutTexts() : report.Settlement;
        return report with { Settlement = settlement, RejectionCount = report.RejectionCount + 1 };
    }

    private void End(Report report)
    {
        if (report.RejectionCount > 0)
        {
            Interlocked.Decrement(ref _rejectedCount);
        }

        report.Ended.SetResult();
    }

    private void NoteFailure(RepeatedFailure failure, string text, TimeMachineException error)
    {
        worker.Meter.CountFailedRequest("settle");
        text = $"{text} {error.Error.Message}";
        if (failure.Note(text, error.Error))
        {
            worker.Log.Warn(text, error);
        }
    }

    private bool TryEnd(Report report, LeaseResult? result)
    {
        if (result?.Status is not (LeaseResult.Settled or LeaseResult.Lost))
        {
            return false;
        }

        if (result.Status == LeaseResult.Lost && report.Settlement.Outcome == Settlement.Done)
        {
            worker.Log.Warn($"The job {report.Held.Name} is done, but its lease was lost. It may run again.");
        }

        End(report);
        return true;
    }

    private sealed record Report(HeldJob Held, Settlement Settlement, TaskCompletionSource Ended)
    {
        public int RejectionCount { get; init; }

        public bool IsAlone => RejectionCount >= SharedRejectionsMax;

        /// <summary>Whether another job waits for this report, or losing it in a crash would bring its job closer to
        /// being dead.</summary>
        public bool IsUrgent => Held.IsAwaited || Settlement.Outcome == Settlement.Release || Held.Job.Lapses > 0;
    }
}
