using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Load.Workloads;
using TimeMachine.Benchmarks.Timers;

namespace TimeMachine.Benchmarks.Calls;

/// <summary>Times the operations that users call, with default settings. The rows take turns on the same nodes.
/// </summary>
internal sealed class CallsBenchmark(TimerOptions options, TextWriter output)
{
    private const string FirstSeconds = "rest/first-seconds/three-nodes";
    private const int WarmUpShare = 2;

    private static readonly string[] Figures =
        [CallSampler.Rate, CallSampler.Cpu, CallSampler.Requests, CallSampler.Syncs];

    private readonly Dictionary<string, WorkloadResult> _results = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    public static TimerOptions Defaults { get; } =
        new() { Jobs = 0, Seconds = 2, WarmUpSeconds = 12, Rows = ["required", "others"] };

    /// <summary>Returns whether each selector has a row.</summary>
    public static bool Accepts(TimerOptions options) =>
        options.Rows.All(static selector => CallRows.Select([selector]).Count > 0 || SelectsFirstSeconds(selector));

    /// <summary>Returns whether each call has succeeded. A ratio below its required value is only reported.</summary>
    public async Task<bool> RunAsync()
    {
        if (!File.Exists(CallSampler.ProgramFile))
        {
            await output.WriteLineAsync("First run: dotnet build -c Release tests/Benchmarks/Peers/Caller");
            return false;
        }

        var rows = CallRows.Select(options.Rows);
        var measured = rows.SelectMany(static row => new[] { row, row.Against! }).DistinctBy(static row => row.Name);
        foreach (var cluster in measured.GroupBy(static row => row.Nodes))
        {
            await MeasureAsync([.. cluster.Select(Limit)], cluster.Key);
        }

        List<Ratio> ratios = [.. rows.Select(RatioOf)];
        if (options.Rows.Any(SelectsFirstSeconds))
        {
            ratios.Add(await MeasureFirstSecondsAsync());
        }

        await WriteAsync(ratios);
        return _results.Values.All(static result => result.Problems.Count == 0);
    }

    private static bool SelectsFirstSeconds(string selector) =>
        CallRows.Matches(selector, FirstSeconds, isRequired: true);

    private CallRow Limit(CallRow row) =>
        options.Operations > 0 ? row with { Count = Math.Min(row.Count, options.Operations) } : row;

    private async Task MeasureAsync(List<CallRow> rows, int nodeCount)
    {
        using var target = await Target.StartAsync(options.ToLoad() with { Nodes = nodeCount }, adapt: null);
        using var sampler = new CallSampler(target);
        foreach (var row in rows)
        {
            var result = _results[row.Name] = new WorkloadResult(row.Name);
            var shorter = row with { Count = row.Count / WarmUpShare };
            await sampler.SampleAsync(shorter, options.Length / WarmUpShare, result);
            result.Figures.Clear();
        }

        await WriteEndAsync("the warm-up");
        for (var round = 1; round <= options.Rounds; round++)
        {
            foreach (var row in rows.Where(row => _results[row.Name].Problems.Count == 0))
            {
                await sampler.SampleAsync(row, options.Length, _results[row.Name]);
            }

            await WriteEndAsync($"round {round}");
        }
    }

    private async Task<Ratio> MeasureFirstSecondsAsync()
    {
        var load = options.ToLoad() with { Seconds = CreateWorkloads.ColdSeconds };
        var result = _results[FirstSeconds] = new WorkloadResult("cold");
        await RawLimits.PostsAsync(load);
        for (var round = 1; round <= options.Rounds; round++)
        {
            using var cluster = new Round(load);
            await cluster.RunAsync(result);
            await WriteEndAsync($"round {round} of the first seconds");
        }

        result.Add(CallSampler.Rate, result.MedianOf("jobs/s"));
        result.Add(CallSampler.Cpu, result.MedianOf("CPU per job, us"));
        result.Add(CallSampler.Syncs, result.MedianOf("syncs per job"));
        return new Ratio(FirstSeconds, "their warm rate", result.Find("ratio to warm creates"), (0.55, 0.8));
    }

    private Ratio RatioOf(CallRow row) =>
        Ratio.Of(CallSampler.Rate, _results[row.Name], _results[row.Against!.Name], row.Limits);

    private async Task WriteAsync(List<Ratio> ratios)
    {
        var figures = TrialReport.TableOf(
            ["Each call or job", .. Figures],
            _results.Select(static row => Figures
                .Select(figure => row.Value.Find(figure) is { } found ? LoadReport.Text(found.Median) : "")
                .Prepend(row.Key)));
        await output.WriteLineAsync($"\n{figures}\n{Ratio.TableOf(ratios)}\n{(await RunFacts.ReadAsync()).Machine}");
        foreach (var line in _results.SelectMany(row => row.Value.Problems.Select(text => $"{row.Key}: {text}")))
        {
            await output.WriteLineAsync($"FAILED: {line}");
        }
    }

    private Task WriteEndAsync(string step) => output.WriteLineAsync($"{step}: done after {_watch.Elapsed:m\\:ss}");
}
