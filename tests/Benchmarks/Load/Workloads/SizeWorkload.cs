using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using TimeMachine.Chaos;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>Fills one node with waiting jobs, restarts it, compares its lateness with that before, and cancels some
/// of the jobs.</summary>
internal static class SizeWorkload
{
    private const int UsualJobs = 100_000_000;
    private const int StepJobs = 1_000_000;
    private const int PerSecond = 1_000;
    private const int CancelsMax = 100_000;
    private const double Mib = 1 << 20;

    // These two follow the formula in docs/capacity.md.
    private const int DiskBytesPerJob = 460;
    private const long LogBytes = 3_300_000_000;

    /// <summary>The database's limits are lifted, because the measured jobs come on top of the waiting ones.</summary>
    public static ChaosOptions OneNode(ChaosOptions usual) => usual with
    {
        Nodes = 1,
        Settings =
        [
            "--Node:Replicas=1",
            $"--DatabaseDefaults:JobsMax={int.MaxValue}",
            $"--DatabaseDefaults:JobMibMax={int.MaxValue}",
        ],
    };

    public static async Task RunAsync(Target target, WorkloadResult result)
    {
        var (node, count) = (target.Own!.Nodes[0], CountThatFits(target, result));
        var dueCount = PerSecond * target.Options.Seconds;
        var (empty, _) = await TriggerWorkloads.TriggerAsync(target, result, PerSecond, dueCount);
        var countBefore = await CountJobsAsync(target);
        var sample = await FillAsync(target, result, count);
        result.Add("peak memory while filling, MiB", PeakMibOf(node));
        result.ExpectNone(node.Ends, "processes ended by themselves");

        await node.KillAndStopAsync();
        result.Add("ready after a kill, s", await StartAsync(node));
        await node.StopAsync();
        result.Add("job stores, MiB", node.BytesIn("data") / Mib);
        result.Add("log, MiB", node.BytesIn("raft") / Mib);
        result.Add("ready after a stop, s", await StartAsync(node));
        result.ExpectNone(countBefore + count - await CountJobsAsync(target), "jobs are missing after the restarts");

        target.IsWarm = false;
        await LoadBenchmark.WarmUpAsync(target, result);
        var (full, costs) = await TriggerWorkloads.TriggerAsync(target, result, PerSecond, dueCount);
        await CancelAsync(target, result, sample);
        result.Add("peak memory after restart, MiB", PeakMibOf(node));
        result.AddTimes(full);
        result.Add("p50 before filling, ms", empty.MsAt(50));
        result.Add("p99 before filling, ms", empty.MsAt(99));
        result.Add("ratio of the two p99", full.MsAt(99) / empty.MsAt(99));
        result.AddCosts(costs, dueCount);
        result.Notes.Add("This workload ran on one node with one copy.");
    }

    private static int CountThatFits(Target target, WorkloadResult result)
    {
        var wanted = target.Options.Jobs ?? UsualJobs;
        var room = Math.Max(0, new DriveInfo(target.Directory).AvailableFreeSpace - LogBytes) / DiskBytesPerJob;
        if (room < wanted)
        {
            result.Notes.Add($"The disk has room for only {room:N0} of {wanted:N0} jobs.");
        }

        return (int)Math.Min(wanted, room);
    }

    /// <returns>The ids of a sample of the jobs, from all ages.</returns>
    private static async Task<string[]> FillAsync(Target target, WorkloadResult result, int count)
    {
        var sample = new ConcurrentQueue<string>();
        var sampleGap = Math.Max(1, count / CancelsMax);
        var watch = Stopwatch.StartNew();
        for (var stored = 0; stored < count;)
        {
            var step = Math.Min(StepJobs, count - stored);
            await target.StoreAsync(step, index =>
            {
                var job = JobText.LaterSpec();
                if (index % sampleGap == 0)
                {
                    sample.Enqueue(job.Id!);
                }

                return job;
            });
            stored += step;
            await Console.Error.WriteLineAsync(
                $"    {stored:N0} of {count:N0} jobs are stored after {watch.Elapsed.TotalSeconds:F0} s, "
                + $"with a peak of {PeakMibOf(target.Own!.Nodes[0]):N0} MiB");
        }

        result.Add("stored jobs", count);
        result.Add("stored in bulk, jobs/s", count / watch.Elapsed.TotalSeconds);
        return [.. sample];
    }

    /// <summary>Cancels jobs in random order, each with its own REST request.</summary>
    private static async Task CancelAsync(Target target, WorkloadResult result, string[] ids)
    {
        Random.Shared.Shuffle(ids);
        var left = new ConcurrentQueue<string>(ids);
        var cancels = new LoadResult();
        var watch = Stopwatch.StartNew();
        using var connections = target.Connect(RawLimits.Clients);
        await Task.WhenAll(connections.Select(async connection =>
        {
            while (left.TryDequeue(out var id))
            {
                var begun = watch.Elapsed;
                var status = await connection.SendAsync($"DELETE /job/{Target.Database}/{Target.Collection}/{id}");
                cancels.Record(status, watch.Elapsed - begun);
            }
        }));
        cancels.Elapsed = watch.Elapsed;

        result.Add("cancels/s", cancels.PerSecond);
        result.Add("p99 of a cancel, ms", cancels.Served.MsAt(99));
        result.ExpectNone(cancels.RefusedCount + cancels.FailedCount, "cancels failed");
    }

    private static async Task<long> CountJobsAsync(Target target)
    {
        var response = await target.Client.SendAsync(new RestRequest(HttpMethod.Get, $"/count/{Target.Database}"));
        return JsonElement.Parse(response.Body).GetProperty("total").GetInt64();
    }

    /// <returns>The seconds until the node is ready.</returns>
    private static async Task<double> StartAsync(NodeProcess node)
    {
        var watch = Stopwatch.StartNew();
        node.StartAgain();
        await ChaosCluster.WaitReadyAsync(node);
        return watch.Elapsed.TotalSeconds;
    }

    private static double PeakMibOf(NodeProcess node)
    {
        using var process = Process.GetProcessById(node.ProcessId);
        return process.PeakWorkingSet64 / Mib;
    }
}
