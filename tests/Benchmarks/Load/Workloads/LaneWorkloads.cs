using System.Diagnostics;
using TimeMachine.Chaos;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>The workloads with lanes. Each measures its own baseline.</summary>
internal static class LaneWorkloads
{
    private const string Route = "lanes";
    private const int OthersPerSecond = 100;
    private const int BacklogKeys = 10_000;
    private const int JobsPerBacklogKey = 20;
    private const int LimitMib = 512;

    /// <summary>A batch writes the jobs of one lane one after another.</summary>
    private const int LongLaneClients = 300;

    public static ChaosOptions SmallNode(ChaosOptions usual) =>
        SizeWorkload.OneNode(usual) with { LimitMib = LimitMib };

    /// <summary>Measures the lateness of other keys on one route, without and with many due jobs of one key.</summary>
    public static async Task HerdAsync(Target target, WorkloadResult result)
    {
        var alone = await MeasureOthersAsync(target, result, herdCount: 0);
        var beside = await MeasureOthersAsync(target, result, target.Options.BacklogJobs);
        result.AddTimes(beside);
        result.Add("p99 without the long lane, ms", alone.MsAt(99));
        result.Add("ratio of the two p99", beside.MsAt(99) / alone.MsAt(99));
    }

    /// <summary>Measures how fast a backlog is sent, as plain jobs and in many lanes.</summary>
    public static async Task BacklogAsync(Target target, WorkloadResult result)
    {
        const int Count = BacklogKeys * JobsPerBacklogKey;
        var plain = await SendBacklogAsync(target, result, Count, static i => DueJob(i + 1));
        var laned = await SendBacklogAsync(target, result, Count, i => InLane(DueJob(i + 1), $"{i % BacklogKeys}"));
        result.Add("jobs/s", laned);
        result.AddRatio(laned, "plain jobs", plain);
    }

    /// <summary>Sends two jobs of each of very many keys through a node with little memory.</summary>
    public static async Task KeysAsync(Target target, WorkloadResult result)
    {
        var keyCount = target.Options.BacklogJobs;
        var rate = await SendBacklogAsync(target, result, 2 * keyCount, i => InLane(DueJob(i + 1), $"{i / 2}"));
        var node = target.Own!.Nodes[0];
        using var process = Process.GetProcessById(node.ProcessId);
        var peakMib = process.PeakWorkingSet64 >> 20;
        result.Add("jobs/s", rate);
        result.Add("peak memory, MiB", peakMib);
        result.ExpectNone(node.Ends, "processes ended by themselves");
        result.ExpectNone(Math.Max(0, peakMib - LimitMib), "MiB were above the limit");
        result.Notes.Add($"This workload ran on one node with a limit of {LimitMib} MiB.");
    }

    private static JobSpec DueJob(int number) => JobText.SpecOf(Route, JobText.NowMs, number);

    private static JobSpec InLane(JobSpec job, string key) => job with { Lane = new JobLane(key) };

    /// <summary>The jobs of the long lane have the number 0, which the recipient accepts without counting it.</summary>
    private static async Task<Latencies> MeasureOthersAsync(Target target, WorkloadResult result, int herdCount)
    {
        var count = OthersPerSecond * target.Options.Seconds;
        using var recipient = new Recipient(target.Options.Listen, count);
        await target.PutRouteAsync(Route, recipient.Url, isPaused: true);
        await target.StoreAsync(herdCount, static _ => InLane(DueJob(0), "long"), LongLaneClients);
        await target.PutRouteAsync(Route, recipient.Url);
        var firstMs = await TriggerWorkloads.ChooseStartAsync(target, count);
        await target.StoreAsync(count, i =>
        {
            var job = JobText.SpecOf(Route, firstMs + (i * 1_000L / OthersPerSecond), i + 1);
            return InLane(job, JobText.NewId());
        });
        await TriggerWorkloads.WaitForStartAsync(result, firstMs);
        await TriggerWorkloads.FinishAsync(result, recipient);
        if (herdCount > 0)
        {
            var sent = await target.Client.CountAsync(new() { Route = Route, States = [JobState.Succeeded] });
            result.Add("sent jobs of the long lane", sent.Total - (2 * count));
        }

        return recipient.Lateness;
    }

    /// <returns>The jobs per second.</returns>
    private static async Task<double> SendBacklogAsync(
        Target target, WorkloadResult result, int count, Func<int, JobSpec> jobAt)
    {
        using var recipient = new Recipient(target.Options.Listen, count);
        await target.PutRouteAsync(Route, recipient.Url, isPaused: true);
        await target.StoreAsync(count, jobAt);
        var resumedMs = JobText.NowMs;
        await target.PutRouteAsync(Route, recipient.Url);
        await TriggerWorkloads.FinishAsync(result, recipient);
        return 1_000.0 * recipient.Lateness.Count / (recipient.LastArrivalMs - resumedMs);
    }
}
