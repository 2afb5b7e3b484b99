using System.Collections.Concurrent;
using System.Diagnostics;
using TimeMachine.AspNetCore;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load;

/// <summary>The workloads in which three .NET workers with an empty handler run the jobs of a pull route.</summary>
internal static class WorkerWorkloads
{
    private const string Route = "work";
    private const int PerSecond = 1_000;
    private const int BacklogJobs = 1_000_000;
    private const int WorkerCount = 3;

    public static async Task SteadyAsync(Target target, WorkloadResult result)
    {
        var count = PerSecond * target.Options.Seconds;
        var firstMs = await TriggerWorkloads.ChooseStartAsync(target, count);
        await target.Client.Routes().PutAsync(Route, RouteSpec.ForWorkers);
        await target.StoreAsync(count, i => JobText.SpecOf(Route, firstMs + (i * 1_000L / PerSecond), i));
        result.AddTimes(await WorkAsync(target, result, count, slotCount: 64));
    }

    public static async Task BacklogAsync(Target target, WorkloadResult result)
    {
        var count = target.Options.Jobs ?? BacklogJobs;
        await target.Client.Routes().PutAsync(Route, RouteSpec.ForWorkers);
        await target.StoreAsync(count, static i => JobText.SpecOf(Route, JobText.NowMs, i) with { Meta = "0" });
        var watch = Stopwatch.StartNew();
        await WorkAsync(target, result, count, slotCount: 2_000, onLast: watch.Stop);
        result.Add("jobs/s", count / watch.Elapsed.TotalSeconds);
    }

    private static async Task<Latencies> WorkAsync(
        Target target, WorkloadResult result, int count, int slotCount, Action? onLast = null)
    {
        var (lateness, seen) = (new Latencies(), new ConcurrentDictionary<string, bool>());
        var (leftCount, earlyCount, repeatCount) = (count, 0, 0);
        using var stop = new CancellationTokenSource(Loops.Patience);
        var before = await NodeCosts.ReadAsync(target);
        await Task.WhenAll(Enumerable.Range(0, WorkerCount).Select(_ =>
            target.Client.Worker(Route, new WorkerOptions { Slots = slotCount }).RunAsync(HandleAsync, stop.Token)));
        result.AddCosts((await NodeCosts.ReadAsync(target)).Since(before), count);
        result.ExpectNone(leftCount, "jobs did not arrive");
        result.ExpectNone(earlyCount, "jobs were early");
        result.Add("repeated jobs", repeatCount);
        return lateness;

        async Task<JobResult> HandleAsync(PulledJob job, CancellationToken token)
        {
            if (!seen.TryAdd(job.Id, true))
            {
                Interlocked.Increment(ref repeatCount);
                return JobResult.Done;
            }

            var late = TimeProvider.System.GetUtcNow() - job.TriggerTime;
            lateness.Record(late);
            Interlocked.Add(ref earlyCount, late < TimeSpan.Zero ? 1 : 0);
            if (Interlocked.Decrement(ref leftCount) == 0)
            {
                onLast?.Invoke();
                await stop.CancelAsync();
            }

            return JobResult.Done;
        }
    }
}
