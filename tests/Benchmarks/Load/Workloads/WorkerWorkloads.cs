using System.Diagnostics;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>The workloads in which three .NET workers with an empty handler run the jobs of a pull route.</summary>
internal static class WorkerWorkloads
{
    private const string Route = "work";
    private const int PerSecond = 1_000;
    private const int WarmUpJobsPerSecond = 2_000;
    private const int WorkerCount = 3;

    /// <summary>The common warm-up runs no code of workers, so this workload has another one of the same length.
    /// </summary>
    public static async Task SteadyAsync(Target target, WorkloadResult result)
    {
        if (target.Options.WarmUpSeconds > 0)
        {
            var warmUp = new WorkloadResult("warm-up");
            await RunSteadyAsync(target, warmUp, target.Options.WarmUpSeconds);
            result.Problems.AddRange(warmUp.Problems);
        }

        await RunSteadyAsync(target, result, target.Options.Seconds);
    }

    public static Task BacklogAsync(Target target, WorkloadResult result) =>
        BacklogAsync(target, result, JobText.MetaOf);

    /// <summary>Runs a backlog in which each meta contains only the job's number.</summary>
    public static Task EmptyBacklogAsync(Target target, WorkloadResult result) =>
        BacklogAsync(target, result, static number => $"{number}");

    private static async Task BacklogAsync(Target target, WorkloadResult result, Func<int, string> metaOf)
    {
        if (target.Options.WarmUpSeconds > 0)
        {
            var warmUp = new WorkloadResult("warm-up");
            await RunBacklogAsync(target, warmUp, WarmUpJobsPerSecond * target.Options.WarmUpSeconds, metaOf);
            result.Problems.AddRange(warmUp.Problems);
        }

        await RunBacklogAsync(target, result, target.Options.BacklogJobs, metaOf);
    }

    private static async Task RunBacklogAsync(Target target, WorkloadResult result, int count, Func<int, string> metaOf)
    {
        await StoreAsync(target, count, static _ => JobText.NowMs, metaOf);
        var watch = Stopwatch.StartNew();
        await WorkAsync(target, result, count, slotCount: 1_000, onReported: watch.Stop);
        result.Add("jobs/s", count / watch.Elapsed.TotalSeconds);
    }

    private static async Task RunSteadyAsync(Target target, WorkloadResult result, int seconds)
    {
        var count = PerSecond * seconds;
        var firstMs = await TriggerWorkloads.ChooseStartAsync(target, count);
        await StoreAsync(target, count, i => firstMs + (i * 1_000L / PerSecond), JobText.MetaOf);
        result.AddTimes(await WorkAsync(target, result, count, slotCount: 64));
    }

    private static async Task StoreAsync(Target target, int count, Func<int, long> dueMsOf, Func<int, string> metaOf)
    {
        await target.Client.Routes().PutAsync(Route, RouteSpec.ForWorkers);
        await target.StoreAsync(count, i => JobText.SpecOf(Route, dueMsOf(i), i) with { Meta = metaOf(i) });
    }

    private static async Task<Latencies> WorkAsync(
        Target target, WorkloadResult result, int count, int slotCount, Action? onReported = null)
    {
        var (lateness, seen) = (new Latencies(), new bool[count]);
        var (leftCount, earlyCount, repeatCount) = (count, 0, 0);
        using var stop = new CancellationTokenSource(target.Length + Loops.Patience);
        var before = await NodeCosts.ReadAsync(target);
        await Task.WhenAll(Enumerable.Range(0, WorkerCount).Select(_ =>
            target.Client.Worker(Route, new WorkerOptions { Slots = slotCount }).RunAsync(HandleAsync, stop.Token)));
        onReported?.Invoke();
        result.AddCosts((await NodeCosts.ReadAsync(target)).Since(before), count);
        result.ExpectNone(leftCount, "jobs did not arrive");
        result.ExpectNone(earlyCount, "jobs were early");
        result.Add("repeated jobs", repeatCount);
        return lateness;

        async Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
        {
            if (Interlocked.Exchange(ref seen[JobText.NumberOf(job.Meta)], true))
            {
                Interlocked.Increment(ref repeatCount);
                return JobOutcome.Done;
            }

            var late = TimeProvider.System.GetUtcNow() - job.TriggerTime;
            lateness.Record(late);
            Interlocked.Add(ref earlyCount, late < TimeSpan.Zero ? 1 : 0);
            if (Interlocked.Decrement(ref leftCount) == 0)
            {
                await stop.CancelAsync();
            }

            return JobOutcome.Done;
        }
    }
}
