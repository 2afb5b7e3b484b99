using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.Benchmarks.Timers;
using TimeMachine.BenchmarkSilo;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Deadlines;

/// <summary>Compares our grain jobs and our reminders with Orleans' reminders on PostgreSQL, in two silos.</summary>
internal sealed class DeadlinesBenchmark(TimerOptions options, TextWriter output)
{
    private const int FillPartJobs = 100_000;
    private const int PostgresPortOffset = 100;

    private static readonly Dictionary<string, string> Titles = new()
    {
        ["jobs"] = "Our grain jobs",
        ["orleans"] = "Orleans' reminders",
        ["reminders"] = "Our reminders",
    };

    public static TimerOptions Defaults { get; } = new()
    {
        Jobs = 1_000_000,
        Operations = 20_000,
        Connections = 32,
        Seconds = 15,
        WarmUpSeconds = 30,
        Systems = [.. Titles.Keys],
    };

    public static bool Accepts(TimerOptions options) =>
        options is { Rounds: 1, OlderSilo: null } && options.Jobs / options.Operations >= OperationSteps.StoredSamples;

    /// <summary>Returns whether all figures were measured, and our products kept their promises.</summary>
    public async Task<bool> RunAsync()
    {
        if (!File.Exists(Silos.ProgramFile))
        {
            await output.WriteLineAsync("First run: dotnet build -c Release tests/Benchmarks/Peers/Silo");
            return false;
        }

        var results = new Dictionary<string, WorkloadResult>();
        foreach (var product in options.Systems)
        {
            var result = results[product] = new WorkloadResult(Titles[product]);
            try
            {
                await RunAsync(product, result);
            }
            catch (Exception error) when (error is RunFailedException or TimeoutException or IOException)
            {
                result.Problems.Add(error.Message);
            }

            result.Problems.ForEach(problem => output.WriteLine($"FAILED: {result.Name}: {problem}"));
        }

        await output.WriteLineAsync($"\n{TableOf([.. results.Values])}");
        if (results.GetValueOrDefault("orleans") is { } orleans && results.Count > 1)
        {
            var ratios = results.Values.Except([orleans]).Select(ours => CpuRatiosOf(ours, orleans));
            await output.WriteLineAsync($"As a ratio to Orleans' reminders:\n\n{TableOf([.. ratios])}");
        }

        await output.WriteLineAsync((await RunFacts.ReadAsync()).Machine);
        var failed = results.Values.Where(static result => result.Problems.Count > 0).ToList();
        failed.ForEach(result => output.WriteLine($"FAILED: {result.Name}: {string.Join("; ", result.Problems)}"));
        return failed.Count == 0;
    }

    private static string TableOf(IReadOnlyList<WorkloadResult> results) => TrialReport.TableOf(
        ["", .. results.Select(static result => result.Name)],
        results.OrderByDescending(static result => result.Figures.Count)
            .SelectMany(static result => result.Figures).Select(static figure => figure.Name).Distinct()
            .Select(row => results.Select(result => result.Find(row) is { } cell ? Rows.TextOf(cell.Median) : "")
                .Prepend(row)));

    private static WorkloadResult CpuRatiosOf(WorkloadResult ours, WorkloadResult orleans)
    {
        var ratios = new WorkloadResult(ours.Name);
        foreach (var cpu in ours.Figures.Where(static row => row.Name.EndsWith(Meter.Cpu, StringComparison.Ordinal)))
        {
            ratios.Add(cpu.Name.Replace(", ms", "", StringComparison.Ordinal), cpu.Median / orleans.MedianOf(cpu.Name));
        }

        return ratios;
    }

    private async Task RunAsync(string product, WorkloadResult result)
    {
        // Each product's silos keep their membership in PostgreSQL.
        var port = options.FirstPort + PostgresPortOffset;
        using var postgres = new PostgresStore(product, port);
        await postgres.CreateAsync();
        using var node = product == "orleans" ? null : await NodeStore.StartAsync(options);
        string[] stores = [.. postgres.Arguments, .. node?.Arguments ?? []];
        using var silos = new Silos("run", port + 2, stores, options.Connections);
        var meter = new Meter(silos, (IStore?)node ?? postgres, result, output);
        using (var filler = new Silos("fill", port + 1, stores, options.Connections))
        {
            await FillAsync(filler, meter);
        }

        var hasReminders = product != "jobs";
        var operations = new OperationSteps(silos, meter, options, hasReminders);
        var firing = new FiringSteps(silos, meter, operations, options, isOurs: node is not null);
        await operations.StartSilosAsync();
        await operations.WarmUpAsync(firing.WarmUpAsync);
        await operations.MeasureAsync();
        await firing.MeasureDeadlinesAsync();
        if (hasReminders)
        {
            await firing.MeasureTicksAsync();
        }

        meter.Add("peak memory of the larger silo, MiB", silos.ProcessIds.Max(PeakMibOf));
        await firing.MeasureKillAsync(hasReminders);
        if (node is not null)
        {
            var peakMib = PeakMibOf(node.ProcessIds.Single());
            meter.Add($"peak memory of the node, of its limit of {options.LimitMib:N0} MiB", peakMib);
            result.ExpectNone(Math.Max(0, peakMib - options.LimitMib), "MiB above the node's memory limit");
        }
    }

    private static long PeakMibOf(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.PeakWorkingSet64 >> 20;
    }

    private async Task FillAsync(Silos filler, Meter meter)
    {
        await filler.AddAsync();
        var watch = Stopwatch.StartNew();
        var firstDueMs = OperationSteps.TomorrowMs;
        for (var first = 0; first < options.Jobs; first += FillPartJobs)
        {
            var count = Math.Min(FillPartJobs, options.Jobs - first);
            await filler.CallAsync("fill", new Series(first, count, firstDueMs + (first * Pace.GapMs)));
            meter.Say($"{first + count:N0} deadlines are stored");
        }

        meter.Add("fill: a second", options.Jobs / watch.Elapsed.TotalSeconds);
    }
}
