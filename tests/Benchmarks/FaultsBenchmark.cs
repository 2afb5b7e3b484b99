using System.Diagnostics;
using TimeMachine.Chaos;

namespace TimeMachine.Benchmarks;

/// <summary>Performs chaos runs, and judges how much their faults slow the cluster down.</summary>
internal static class FaultsBenchmark
{
    public const string Usage =
        "       dotnet run -c Release --project tests/Benchmarks -- faults RUN... [the options of tests/Chaos]\n";

    /// <summary>Returns whether the arguments are runs, and then valid options.</summary>
    public static bool Accepts(string[] arguments) => RunsOf(arguments) is { Length: > 0 } runs
        && ChaosOptions.Parse(arguments[runs.Length..]) is not null;

    /// <returns>Whether each run has passed, and has kept its limits.</returns>
    public static async Task<bool> RunAsync(string[] arguments, TextWriter output)
    {
        var runs = RunsOf(arguments);
        var rows = new List<(string Text, bool IsMet)>();
        var havePassed = true;
        foreach (var run in runs)
        {
            var figures = new List<Slowdown>();
            havePassed &= await PerformAsync([run, .. arguments[runs.Length..]], figures, output);
            rows.AddRange(FaultLimit.Of(run).SelectMany(limit => limit.Judge(run, figures)));
        }

        await output.WriteLineAsync(FaultLimit.Row("Run", "Figure", "Fault", "Calm", "Ratio", "Limit", "Verdict"));
        await output.WriteLineAsync(FaultLimit.Row("---", "---", "---:", "---:", "---:", "---:", "---"));
        await output.WriteLineAsync(string.Join('\n', rows.Select(static row => row.Text)));
        return havePassed && rows.TrueForAll(static row => row.IsMet);
    }

    private static string[] RunsOf(string[] arguments) => [.. arguments.TakeWhile(Runs.All.ContainsKey)];

    // The run 'links' starts its own program again in a new network, so the runs need their own process.
    private static async Task<bool> PerformAsync(string[] arguments, List<Slowdown> figures, TextWriter output)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(Slowdown).Assembly.Location, .. arguments])
        {
            RedirectStandardOutput = true,
        };
        using var chaos = Process.Start(start) ?? throw new InvalidOperationException("dotnet did not start");
        while (await chaos.StandardOutput.ReadLineAsync() is { } line)
        {
            await output.WriteLineAsync(line);
            if (Slowdown.Find(line) is { } figure)
            {
                figures.Add(figure);
            }
        }

        await chaos.WaitForExitAsync();
        return chaos.ExitCode == 0;
    }
}
