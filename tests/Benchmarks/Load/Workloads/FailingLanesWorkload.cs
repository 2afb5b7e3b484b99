using System.Text;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>Measures the lateness of healthy lanes while other lanes of their route hang, refuse or ask for a pause.
/// </summary>
internal static class FailingLanesWorkload
{
    public const string Name = "lanes-failing";
    private const int LaneCount = 1_000;
    private const int JobsPerSecond = 100;
    private const int ExtraMsMax = 250;
    private const int WarmUpSeconds = 3;

    /// <summary>The time for storing the jobs of a case.</summary>
    private const int LeadMs = 1_500;

    /// <summary>The bad lanes' jobs are due together, this long after the first healthy job.</summary>
    private const int TroubleAfterMs = 500;

    private static readonly int[] BadCounts = [1, 12, 100];

    /// <summary>The responses to the bad lanes. A request that hangs gets no bytes.</summary>
    private static readonly (string Name, byte[] Response)[] Troubles =
    [
        ("hanging", []),
        ("refusing", ResponseOf("503 Service Unavailable")),
        ("pausing", ResponseOf("429 Too Many Requests\r\nRetry-After: 3600")),
    ];

    /// <summary>The options of the command <c>failing-lanes</c>. A case outlasts a timeout and its retry.</summary>
    public static string[] Arguments { get; } = [Name, "--rounds", "1", "--seconds", "12", "--warm-up", "4"];

    public static async Task RunAsync(Target target, WorkloadResult result)
    {
        // The common warm-up has no lanes. A first case on cold code would raise the bar for all others.
        var seconds = target.Options.Seconds;
        await MeasureAsync(target, result, WarmUpSeconds, badCount: 0, refusal: []);
        var calmMs = await MeasureAsync(target, result, seconds, badCount: 0, refusal: []);
        result.Add("p99 without trouble, ms", calmMs);
        foreach (var (trouble, refusal) in Troubles)
        {
            foreach (var badCount in BadCounts)
            {
                var p99Ms = await MeasureAsync(target, result, seconds, badCount, refusal);
                result.Add($"p99 beside {badCount} {trouble}, ms", p99Ms);
                if (p99Ms > calmMs + ExtraMsMax)
                {
                    result.Problems.Add($"{badCount} {trouble} lanes added {p99Ms - calmMs:F0} ms to the p99");
                }
            }
        }
    }

    private static byte[] ResponseOf(string status) =>
        Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n");

    /// <summary>Each case has a new route and new lanes. The jobs of bad lanes have the number 0.</summary>
    /// <returns>The p99 of the healthy jobs' lateness, in ms.</returns>
    private static async Task<double> MeasureAsync(
        Target target, WorkloadResult result, int seconds, int badCount, byte[] refusal)
    {
        var route = JobText.NewId();
        var count = JobsPerSecond * seconds;
        using var recipient = new Recipient(target.Options.Listen, count) { ResponseToOthers = refusal };
        await target.PutRouteAsync(route, recipient.Url);

        var firstMs = JobText.NowMs + LeadMs;
        await target.StoreAsync(badCount, i => JobOf(route, $"bad-{i}", firstMs + TroubleAfterMs, number: 0));
        await target.StoreAsync(count, i =>
            JobOf(route, $"{i % (LaneCount - badCount)}", firstMs + (i * 1_000L / JobsPerSecond), i + 1));
        await TriggerWorkloads.WaitForStartAsync(result, firstMs);
        await TriggerWorkloads.FinishAsync(result, recipient);

        // The retries of the bad lanes must not disturb the next case.
        await target.PutRouteAsync(route, recipient.Url, isPaused: true);
        result.ExpectNone(badCount > 0 && !recipient.HasOthers ? badCount : 0, "bad lanes were never tried");
        return recipient.Lateness.MsAt(99);
    }

    private static JobSpec JobOf(string route, string lane, long triggerMs, int number) =>
        JobText.SpecOf(route, triggerMs, number) with { Lane = new JobLane($"{route}-{lane}") };
}
