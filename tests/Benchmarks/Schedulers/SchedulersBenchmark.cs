using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Timers;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>Compares our nodes with Quartz.NET and Hangfire on PostgreSQL. The products take turns.</summary>
internal sealed class SchedulersBenchmark(TimerOptions options, TextWriter output)
{
    private static readonly Dictionary<string, string> Titles = new()
    {
        ["three"] = "Three nodes",
        ["one"] = "One node",
        ["quartz"] = "Quartz.NET",
        ["hangfire"] = "Hangfire",
    };

    public static TimerOptions Defaults { get; } =
        new() { Jobs = 100_000, Seconds = 10, WarmUpSeconds = 10, Systems = [.. Titles.Keys] };

    /// <summary>Returns whether all figures were measured. A product that falls behind is no failure.</summary>
    public async Task<bool> RunAsync()
    {
        if (!File.Exists(Application.ProgramFile))
        {
            await output.WriteLineAsync("First run: dotnet build -c Release tests/Benchmarks/Peers/Application");
            return false;
        }

        Directory.CreateDirectory(options.OutputDirectory);
        var results = options.Systems.Select(static system => new WorkloadResult(Titles[system])).ToList();
        for (var round = 1; round <= options.Rounds; round++)
        {
            foreach (var (system, result) in options.Systems.Zip(results))
            {
                var watch = Stopwatch.StartNew();
                await RunRoundAsync(system, result);
                await output.WriteLineAsync($"round {round} of {result.Name} took {watch.Elapsed.TotalSeconds:F0} s");
                await output.WriteResultAsync(result);
            }
        }

        var table = TableOf(results);
        var path = Path.Combine(options.OutputDirectory, "schedulers");
        await File.WriteAllTextAsync($"{path}.txt", table);
        await File.WriteAllTextAsync($"{path}.svg", BarChart.Draw(results, options.Jobs));
        await output.WriteLineAsync($"\n{table}\n{(await RunFacts.ReadAsync()).Machine}\nThe picture is {path}.svg.");
        return results.TrueForAll(static result => result.Problems.Count == 0);
    }

    public static string TableOf(IReadOnlyList<WorkloadResult> results) => TrialReport.TableOf(
        ["", .. results.Select(static result => result.Name)],
        results.SelectMany(static result => result.Figures).Select(static figure => figure.Name).Distinct()
            .Select(row => results.Select(result => Rows.TextOf(result.MedianOf(row))).Prepend(row)));

    private async Task RunRoundAsync(string system, WorkloadResult result)
    {
        try
        {
            if (system is "one" or "three")
            {
                using var nodes = await NodeStore.StartAsync(options.For(system));
                await new ProductRound(nodes, options, result).RunAsync();
                return;
            }

            using var postgres = new PostgresStore(system, options.FirstPort);
            await postgres.CreateAsync();
            result.Notes.Add(postgres.Version);
            await new ProductRound(postgres, options, result).RunAsync();
        }
        catch (Exception error) when (error is RunFailedException or TimeoutException or IOException)
        {
            result.Problems.Add(error.Message);
        }
    }
}
