using System.Globalization;

namespace TimeMachine.Simulation.Runner;

/// <summary>What the command line asks for.</summary>
public sealed record RunnerOptions
{
    /// <summary>The ways to call the simulator.</summary>
    public const string Usage = """
        dotnet run -c Release --project tests/Simulation -- [what] [--threads T] [options]
          --seeds N [--first-seed S]   run N seeds (default 100) from S (default 1)
          --minutes M [--first-seed S] run seeds for M minutes
          --seed S                     run one seed with a readable trace
          --mutants [--seeds N]        switch each deliberate bug on; each is to be caught within N seeds (800)
          --mutant NAMES [--seeds N]   the same for one, or several with commas between
          --mutants --sample N         the same for N of them, which --first-seed draws at random
          --mutants --rule PREFIXES    the same for those whose rules begin with one of these, with commas between
          --mutants --part K/N         the same for the K-th of N parts
          --sizes                      count messages, bytes and syncs in clusters of 3 to 64 nodes, idle and under load
          --kernel                     run the kernel's own toy cluster instead of the real one
          --mixed                      begin every run with nodes of two versions; else one run in four does
          --routines                   let an operator perform a routine in every run; else one run in six has one
          --disasters                  lose a majority or the SQL database in every run; else one run in 13 does
          --lateness                   judge lateness under a lasting fault in every run; else one run in 11 does
          --lanes                      judge lateness beside bad lanes in every run; else one run in 50 does
          --front                      send every run's requests through the product's grains; else one run in 19 does
          --together                   use all features at once in every run; else one run in three does
          --slow-disks                 slow down all disks, and then one, in every run; else one run in 50 does
          --months                     let half a year pass in every run, with bits that flip in cold files
          --workers                    give every run pull routes and workers; else one run in four has them
          --small-logs                 use small logs, and enough jobs to fill them
          --files                      keep job stores in the product's own files, on disks in memory: slow
        """;

    /// <summary>How many seeds; null for the mode's default.</summary>
    public long? SeedCount { get; init; }

    /// <summary>The first seed.</summary>
    public ulong FirstSeed { get; init; } = 1;

    /// <summary>Runs seeds for this long instead of a count.</summary>
    public double? Minutes { get; init; }

    /// <summary>The one seed to replay.</summary>
    public ulong? ReplaySeed { get; init; }

    /// <summary>Whether mutants are run instead of seeds.</summary>
    public bool RunsMutants { get; init; }

    /// <summary>Whether clusters of several sizes are measured instead of seeds.</summary>
    public bool MeasuresSizes { get; init; }

    /// <summary>The mutants to run, with commas between; null for all.</summary>
    public string? MutantName { get; init; }

    /// <summary>How many mutants to draw at random; null for all.</summary>
    public int? SampleCount { get; init; }

    /// <summary>The beginnings of the rules whose mutants run.</summary>
    public IReadOnlyList<string> RulePrefixes { get; init; } = [""];

    /// <summary>Which part of the chosen mutants runs, counted from 1.</summary>
    public (int Number, int Count) Part { get; init; } = (1, 1);

    /// <summary>Worker threads.</summary>
    public int ThreadCount { get; init; } = Environment.ProcessorCount;

    /// <summary>Whether the kernel's toy cluster runs.</summary>
    public bool IsKernelOnly { get; init; }

    /// <summary>Whether job stores are the product's own, on disks in memory.</summary>
    public bool HasFiles { get; init; }

    /// <summary>Whether every run begins with nodes of two versions.</summary>
    public bool IsMixed { get; init; }

    /// <summary>Whether runs have small logs, and enough jobs to fill them.</summary>
    public bool HasSmallLogs { get; init; }

    /// <summary>Whether an operator performs a routine in every run.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>Whether every run loses a majority or the SQL database.</summary>
    public bool HasDisasters { get; init; }

    /// <summary>Whether every run checks when its jobs arrive.</summary>
    public bool JudgesLateness { get; init; }

    /// <summary>Whether every run compares the lateness of healthy lanes with and without bad ones.</summary>
    public bool HasBadLanes { get; init; }

    /// <summary>Whether every run sends its requests through the product's grains.</summary>
    public bool UsesFront { get; init; }

    /// <summary>Whether every run uses all features at once.</summary>
    public bool IsTogether { get; init; }

    /// <summary>Whether every run slows down its disks.</summary>
    public bool HasSlowDisks { get; init; }

    /// <summary>Whether every run spans months.</summary>
    public bool SpansMonths { get; init; }

    /// <summary>Whether no option selects a special kind of run.</summary>
    public bool IsOrdinary => !(IsKernelOnly || HasFiles || IsMixed || HasSmallLogs || IsRoutine || HasDisasters
        || JudgesLateness || HasBadLanes || UsesFront || IsTogether || SpansMonths || HasSlowDisks || HasWorkers);

    /// <summary>Whether every run has pull routes and workers.</summary>
    public bool HasWorkers { get; init; }

    /// <summary>Whether this simulator runs only a few seeds. Mutants run theirs in other copies.</summary>
    public bool IsShort => RunsMutants || ReplaySeed is not null || SeedCount <= SimulatorCopy.ShortSeedsMax;

    /// <summary>Reads the command line.</summary>
    /// <param name="args">The arguments behind <c>--</c>.</param>
    /// <param name="error">What is wrong, if null is returned.</param>
    public static RunnerOptions? Parse(IReadOnlyList<string> args, out string error)
    {
        ArgumentNullException.ThrowIfNull(args);
        var options = new RunnerOptions();
        error = "";
        for (var i = 0; i < args.Count; i++)
        {
            var name = args[i];
            var value = i + 1 < args.Count ? args[i + 1] : "";
            if (name is "--mutants" or "--kernel" or "--files" or "--mixed" or "--small-logs" or "--routines"
                or "--workers" or "--disasters" or "--sizes" or "--lateness" or "--front" or "--together" or "--months"
                or "--slow-disks" or "--lanes")
            {
                options = name switch
                {
                    "--kernel" => options with { IsKernelOnly = true },
                    "--sizes" => options with { MeasuresSizes = true },
                    "--files" => options with { HasFiles = true },
                    "--mixed" => options with { IsMixed = true },
                    "--small-logs" => options with { HasSmallLogs = true },
                    "--workers" => options with { HasWorkers = true },
                    "--disasters" => options with { HasDisasters = true },
                    "--lateness" => options with { JudgesLateness = true },
                    "--lanes" => options with { HasBadLanes = true },
                    "--front" => options with { UsesFront = true },
                    "--together" => options with { IsTogether = true },
                    "--slow-disks" => options with { HasSlowDisks = true },
                    "--months" => options with { SpansMonths = true },
                    "--routines" => options with { IsRoutine = true },
                    _ => options with { RunsMutants = true },
                };
                continue;
            }

            i++;
            if (options.With(name, value) is not { } next)
            {
                error = $"'{name} {value}' is not understood.";
                return null;
            }

            options = next;
        }

        return options;
    }

    private static (int Number, int Count)? PartOf(string text) =>
        text.Split('/') is [var first, var second]
        && int.TryParse(first, CultureInfo.InvariantCulture, out var number)
        && int.TryParse(second, CultureInfo.InvariantCulture, out var count)
        && number >= 1 && number <= count
            ? (number, count)
            : null;

    private RunnerOptions? With(string name, string value)
    {
        var invariant = CultureInfo.InvariantCulture;
        return name switch
        {
            "--seeds" when long.TryParse(value, invariant, out var count) && count > 0 =>
                this with { SeedCount = count },
            "--first-seed" when ulong.TryParse(value, invariant, out var first) => this with { FirstSeed = first },
            "--seed" when ulong.TryParse(value, invariant, out var seed) => this with { ReplaySeed = seed },
            "--minutes" when double.TryParse(value, invariant, out var minutes) && minutes > 0 =>
                this with { Minutes = minutes },
            "--threads" when int.TryParse(value, invariant, out var threads) && threads is > 0 and <= 256 =>
                this with { ThreadCount = threads },
            "--sample" when int.TryParse(value, invariant, out var sample) && sample > 0 =>
                this with { RunsMutants = true, SampleCount = sample },
            "--mutant" when value.Length > 0 => this with { RunsMutants = true, MutantName = value },
            "--rule" when value.Length > 0 => this with { RunsMutants = true, RulePrefixes = value.Split(',') },
            "--part" when PartOf(value) is { } part => this with { RunsMutants = true, Part = part },
            _ => null,
        };
    }
}
