using System.Collections.Concurrent;
using System.Net;
using System.Text;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>A route whose recipient or worker needs some time for each job. It measures the jobs' lateness, and how
/// many run at once.</summary>
/// <param name="jobs">The route's jobs.</param>
/// <param name="count">How many of them are stored.</param>
/// <param name="concurrency">The route's limit; null for none.</param>
internal sealed class BusyRoute(SeededJobs jobs, int count, int? concurrency) : IAsyncDisposable
{
    private const long DrainMsMax = 60_000;
    private static readonly TimeSpan JobTime = TimeSpan.FromMilliseconds(20);
    private readonly ConcurrentDictionary<int, TimeSpan> _lateness = [];
    private readonly CancellationTokenSource _ending = new();
    private RawServer? _recipient;
    private Task _worker = Task.CompletedTask;
    private int _runningCount;
    private int _excessCount;

    public Task StartRecipientAsync(Trial trial)
    {
        _recipient = new RawServer(IPAddress.Loopback, request => Record(request.Body)) { Work = WorkAsync };
        return StoreAsync(trial, new RouteSpec { WebhookUrl = _recipient.Url.AbsoluteUri });
    }

    public async Task StartWorkerAsync(Trial trial)
    {
        await StoreAsync(trial, RouteSpec.ForWorkers);
        _worker = trial.Cluster.Client.Worker(jobs.Name, database: jobs.Database).RunAsync(HandleAsync, _ending.Token);
    }

    /// <summary>Waits for the jobs that are due in a period, and adds their lateness to the result.</summary>
    public async Task ReportAsync(WorkloadResult result, long fromMs, long toMs)
    {
        var due = Enumerable.Range(0, count).Where(n => jobs.DueMsOf(n) >= fromMs && jobs.DueMsOf(n) <= toMs).ToList();
        await new RunClock().WaitAsync(() => due.TrueForAll(_lateness.ContainsKey), DrainMsMax);
        var times = new Latencies();
        due.FindAll(_lateness.ContainsKey).ForEach(number => times.Record(_lateness[number]));
        result.Add($"{jobs.Name}: lateness p50, ms", times.MsAt(50));
        result.Add($"{jobs.Name}: lateness p99, ms", times.MsAt(99));
        result.Add($"{jobs.Name}: worst lateness, ms", times.MsAt(100));
        result.ExpectNone(due.Count - times.Count, $"jobs of {jobs.Name} have not arrived");
        result.ExpectNone(_lateness.Values.Count(static late => late < TimeSpan.Zero), "jobs were early");
        result.ExpectNone(_excessCount, $"jobs of {jobs.Name} have exceeded the concurrency");
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _worker.WaitAsync(CancellationToken.None);
        _recipient?.Dispose();
        _ending.Dispose();
    }

    private async Task StoreAsync(Trial trial, RouteSpec route)
    {
        await trial.Cluster.Client.Routes(jobs.Database).PutAsync(jobs.Name, route with { Concurrency = concurrency });
        await new JobFill(trial.Nodes, jobs).StoreAsync(0, count);
    }

    private async Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
    {
        Record(Encoding.UTF8.GetBytes(job.Meta));
        await WorkAsync();
        return JobOutcome.Done;
    }

    private void Record(ReadOnlySpan<byte> meta)
    {
        var number = (int)HttpReader.NumberAfter(meta, "\"n\":"u8);
        var due = DateTimeOffset.FromUnixTimeMilliseconds(jobs.DueMsOf(number));
        _lateness.TryAdd(number, TimeProvider.System.GetUtcNow() - due);
    }

    private async Task WorkAsync()
    {
        if (Interlocked.Increment(ref _runningCount) > concurrency)
        {
            Interlocked.Increment(ref _excessCount);
        }

        await Task.Delay(JobTime);
        Interlocked.Decrement(ref _runningCount);
    }
}
