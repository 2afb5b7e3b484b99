using System.Collections.Concurrent;

namespace TimeMachine.Chaos;

/// <summary>Long jobs of a pull route, while either the nodes or the workers are killed.</summary>
internal sealed class WorkersRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "workers";
    public const string Killed = "workers-killed";
    private const string Route = "work";
    private const int WorkerCount = 4;
    private readonly RunClock _clock = new();
    private readonly RunJobs _jobs = new(cluster, Name);
    private readonly int _count = options.Jobs ?? 200;

    private int KillCount => options.Rounds ?? 10;

    private TimeSpan JobTime => TimeSpan.FromSeconds(2 * options.Seconds);

    private int SlotCount => (_count / WorkerCount) + 1;

    /// <summary>Kills leaders, and restarts all nodes. No job ends before that is over.</summary>
    public async Task<bool> KillNodesAsync()
    {
        var (report, runs) = (new Report(Name), new ConcurrentDictionary<string, int>());
        using var calm = new SemaphoreSlim(0);
        using var stop = new CancellationTokenSource();
        await StoreAsync();
        var workers = Enumerable.Range(0, WorkerCount).Select(_ => cluster.Client
            .Worker(Route, new WorkerOptions { Slots = SlotCount }, RunJobs.Database)
            .RunAsync(HandleAsync, stop.Token)).ToList();
        await _clock.WaitAsync(() => runs.Count == _count);
        var beganMs = _clock.NowMs;
        await DisturbNodesAsync();
        calm.Release(int.MaxValue);
        report.Say($"{KillCount} kills and a rolling restart took {(_clock.NowMs - beganMs) / 1_000} s");
        await JudgeAsync(report);
        await stop.CancelAsync();
        await Task.WhenAll(workers);
        report.Say($"{runs.Count} jobs had {runs.Values.Sum()} runs");
        report.Require(runs.Count == _count && runs.Values.Sum() == _count, "not each job ran once");
        return await report.WriteAsync(output);

        async Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
        {
            runs.AddOrUpdate(job.Id, 1, static (_, count) => count + 1);
            await Task.WhenAll(Task.Delay(JobTime, token), calm.WaitAsync(token));
            return JobOutcome.Done;
        }
    }

    /// <summary>Kills processes of <c>tm work</c>. A job holds a lock, and becomes dead if another run has it.
    /// </summary>
    public async Task<bool> KillWorkersAsync()
    {
        var report = new Report(Killed);
        await StoreAsync();
        var workers = new Queue<ToolProcess>(Enumerable.Range(0, WorkerCount).Select(_ => StartWorker()));
        try
        {
            await ChaosCluster.WaitUntilAsync(
                "the workers to take all jobs", async () => await _jobs.CountAsync(JobState.Scheduled) == 0);
            for (var kill = 0; kill < KillCount; kill++)
            {
                await Task.Delay(JobTime / 24);
                End(workers.Dequeue());
                workers.Enqueue(StartWorker());
            }

            await JudgeAsync(report);
        }
        finally
        {
            workers.ToList().ForEach(End);
        }

        var repeatCount = await _jobs.Jobs.ListAsync().CountAsync(static job => job.AttemptCount > 1);
        report.Say($"{KillCount} kills of workers made {repeatCount} jobs run again");
        report.Require(repeatCount > 0, "no kill has hit a job");
        return await report.WriteAsync(output);

        static void End(ToolProcess worker)
        {
            worker.KillWithCommands();
            worker.Dispose();
        }
    }

    private async Task StoreAsync()
    {
        await _jobs.Routes.PutAsync(Route, RouteSpec.ForWorkers);
        var jobs = Enumerable.Range(0, _count).Select(i => (RunJobs.NameOf('w', i), _clock.NowMs));
        await _jobs.StoreAsync(Route, jobs, new Ledger(_clock));
    }

    private async Task DisturbNodesAsync()
    {
        for (var kill = 0; kill < KillCount; kill++)
        {
            var node = await cluster.MostLeadersAsync();
            var restarts = node.Restarts;
            await cluster.KillAsync(node);
            await ChaosCluster.WaitRestartedAsync(node, restarts);
            await cluster.WaitReadyAsync();
        }

        foreach (var node in cluster.Nodes)
        {
            await cluster.RestartAsync(node);
            await cluster.WaitReadyAsync();
        }
    }

    /// <summary>A third attempt ends at once, because a process runs such suspects one after the other.</summary>
    private ToolProcess StartWorker() => new(
    [
        "work", RunJobs.Database, Route, "--url", string.Join(',', cluster.Nodes.Select(static node => node.RestUrl)),
        "--slots", $"{SlotCount}", "--", "sh", "-c",
        """[ "$TM_JOB_ATTEMPT" -le 2 ] || set -- 0; exec flock -n -E 65 "$0/$TM_JOB_ID.lock" sleep "$1" """,
        options.Directory, $"{JobTime.TotalSeconds}",
    ]);

    private async Task JudgeAsync(Report report)
    {
        var untilMs = _clock.NowMs + (long)JobTime.TotalMilliseconds + RunClock.PatienceMs;
        int deliveredCount;
        while ((deliveredCount = await _jobs.CountAsync(JobState.Succeeded)) < _count && _clock.NowMs < untilMs)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        var deadCount = await _jobs.CountAsync(JobState.Dead);
        report.Say($"{deliveredCount} of {_count} jobs are delivered, {deadCount} are dead");
        report.Require(deliveredCount == _count, "jobs did not finish");
    }
}
