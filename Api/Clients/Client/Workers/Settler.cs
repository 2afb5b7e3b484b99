using System.Threading.Channels;

namespace TimeMachine.Client;

/// <summary>Reports ended jobs to the cluster. Reports that wait meanwhile share a request. Thread-safe.</summary>
/// <remarks>The worker's slots limit the waiting reports.</remarks>
internal sealed class Settler(WorkerCalls calls, WorkerOptions options, TimeProvider time, ReportPace pace)
{
    /// <summary>A vnode without a leader delays its request for seconds. The others continue.</summary>
    private const int RequestsMax = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private readonly Channel<Report> _reports = Channel.CreateUnbounded<Report>();

    /// <summary>Completes when the cluster has the report, or has refused it for good.</summary>
    public Task SettleAsync(PulledJob job, Settlement settlement)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _reports.Writer.TryWrite(new Report(job, settlement, ended));
        return ended.Task;
    }

    public Task RunAsync(CancellationToken ended) =>
        Task.WhenAll(Enumerable.Range(0, RequestsMax).Select(_ => SendAllAsync(ended)));

    private async Task SendAllAsync(CancellationToken ended)
    {
        try
        {
            while (await _reports.Reader.WaitToReadAsync(ended).ConfigureAwait(false))
            {
                await pace.WaitAsync().ConfigureAwait(false);
                var reports = new List<Report>();
                while (reports.Count < WorkerCalls.LeasesMax && _reports.Reader.TryRead(out var report))
                {
                    reports.Add(report);
                }

                if (reports.Count > 0 && await SendAsync(reports, ended).ConfigureAwait(false) is [_, ..] again)
                {
                    await Task.Delay(Pause, time, ended).ConfigureAwait(false);
                    again.ForEach(report => _reports.Writer.TryWrite(report));
                }
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The worker has reported the jobs that it abandons.
            return;
        }
    }

    /// <returns>The reports to send again.</returns>
    private async Task<List<Report>> SendAsync(List<Report> reports, CancellationToken ended)
    {
        try
        {
            pace.OnSent();
            var jobs = reports.ConvertAll(static report => report.Settlement);
            var results = await calls.SettleAsync(jobs, ended).ConfigureAwait(false);
            return [.. reports.Where((report, index) => !TryEnd(report, results.ElementAtOrDefault(index)))];
        }
        catch (TimeMachineException error)
        {
            var next = error.Error.IsTransient ? "The worker tries again." : "Their leases will lapse.";
            options.OnError?.Invoke($"{reports.Count} jobs could not be settled. {next}", error);
            if (error.Error.IsTransient)
            {
                return reports;
            }

            reports.ForEach(static report => report.Ended.SetResult());
            return [];
        }
    }

    private bool TryEnd(Report report, LeaseResult? result)
    {
        if (result is null or { Status: LeaseResult.Unavailable })
        {
            return false;
        }

        if (result.Status == LeaseResult.Lost && report.Settlement.IsDone)
        {
            var job = $"{report.Job.Collection}/{report.Job.Id}";
            options.OnError?.Invoke($"The job {job} is done, but its lease was lost. It may run again.", null);
        }

        report.Ended.SetResult();
        return true;
    }

    private sealed record Report(PulledJob Job, Settlement Settlement, TaskCompletionSource Ended);
}
