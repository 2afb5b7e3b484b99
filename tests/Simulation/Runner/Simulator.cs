using System.Diagnostics;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Mutants;
using TimeMachine.Simulation.Sizes;

namespace TimeMachine.Simulation.Runner;

/// <summary>The program: reads the command line, runs, prints.</summary>
public static class Simulator
{
    /// <summary>Like <see cref="Run"/>, but runs a few seeds in a copy of the simulator that starts faster.</summary>
    public static int Start(IReadOnlyList<string> args, Action<string> print)
    {
        if (RunnerOptions.Parse(args, out _) is not { IsShort: true })
        {
            return Run(args, print);
        }

        var copy = new SimulatorCopy(isShortRun: true);
        var run = copy.CopyOf<Func<IReadOnlyList<string>, Action<string>, int>>(typeof(Simulator), nameof(Run));
        var status = run(args, print);
        GC.KeepAlive(copy);
        return status;
    }

    /// <summary>Runs what the arguments ask for.</summary>
    /// <returns>0 without a violation (and with everything reached), 1 with one, 2 for a bad command line.</returns>
    public static int Run(IReadOnlyList<string> args, Action<string> print)
    {
        ArgumentNullException.ThrowIfNull(print);
        if (RunnerOptions.Parse(args, out var error) is not { } options)
        {
            print(error);
            print(RunnerOptions.Usage);
            return 2;
        }

        CounterCatalog.LoadFrom(typeof(Simulator).Assembly);
        if (options.MeasuresSizes)
        {
            ClusterSizes.Print(print);
            return 0;
        }

        if (options.RunsMutants)
        {
            return RunMutants(args, options, print);
        }

        return options.ReplaySeed is { } seed ? Replay(seed, options, print) : RunSeeds(options, print);
    }

    private static int RunSeeds(RunnerOptions options, Action<string> print)
    {
        var watch = Stopwatch.StartNew();
        var runner = new SeedRunner(() => Setups.For(options), options.ThreadCount, print);
        var seedCount = options.SeedCount ?? (options.Minutes is null ? 100 : long.MaxValue / 2);
        var totals = runner.Run(options.FirstSeed, seedCount, (options.Minutes * 60) ?? double.MaxValue);
        var report = new ReportTable(totals, watch.Elapsed.TotalSeconds, options.IsOrdinary);
        foreach (var line in report.Lines())
        {
            print(line);
        }

        return report.IsGood ? 0 : 1;
    }

    private static int Replay(ulong seed, RunnerOptions options, Action<string> print)
    {
        var result = SeedRunner.RunOne(seed, Setups.For(options), trace: print);
        foreach (var violation in result.Violations)
        {
            print(ReportTable.Line(violation));
        }

        print($"{(result.Violations.Count == 0 ? "OK" : "FAILED")}: seed {seed}, {result.EventCount} events, "
            + $"{result.VirtualUs / 1_000_000} virtual seconds, trace hash {result.TraceHash:x16}, "
            + $"{result.Violations.Count} violations");
        return result.Violations.Count == 0 ? 0 : 1;
    }

    private static int RunMutants(IReadOnlyList<string> args, RunnerOptions options, Action<string> print)
    {
        var names = options.MutantName?.Split(',') ?? [];
        if (names.FirstOrDefault(name => MutantTable.All.All(mutant => mutant.Name != name)) is { } unknown)
        {
            print($"There is no mutant '{unknown}'.");
            return 2;
        }

        var chosen = MutantsOf(options, names);
        if (chosen.Count == 0)
        {
            print("These options select no mutant.");
            return 2;
        }

        var seedCount = (int)Math.Min(options.SeedCount ?? MutantRunner.SeedsDefault, int.MaxValue);

        // A single bug starts faster in its own build.
        var runner = new MutantRunner(new SharedBuild(chosen.Count > 1 ? chosen : []), args, print);
        var results = runner.RunAll(chosen, options.FirstSeed, seedCount, options.ThreadCount);
        foreach (var line in MutantReport.Lines(results, seedCount, runner.SeedsNotCounted))
        {
            print(line);
        }

        return results.All(result => result.IsCaught) ? 0 : 1;
    }

    private static IReadOnlyList<Mutant> MutantsOf(RunnerOptions options, string[] names)
    {
        var drawn = options.SampleCount is { } count ? MutantTable.Sample(count, options.FirstSeed) : MutantTable.All;
        var chosen = drawn
            .Where(mutant => names.Length == 0 || names.Contains(mutant.Name))
            .Where(mutant => options.RulePrefixes.Any(each => mutant.Rule.StartsWith(each, StringComparison.Ordinal)));
        return MutantTable.Part(chosen, options.Part.Number, options.Part.Count);
    }
}
