using System.Diagnostics;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Switches deliberate bugs on, one at a time, and runs seeds against each.</summary>
/// <param name="shared">The bugs that are compiled already. Each other bug gets its own build.</param>
/// <param name="args">A valid command line, which selects the kind of run. Empty for ordinary seeds.</param>
/// <param name="print">Gets a line for each finished bug.</param>
public sealed class MutantRunner(SharedBuild shared, IReadOnlyList<string> args, Action<string> print)
{
    /// <summary>A bug that so many seeds do not see was missed.</summary>
    public const int SeedsDefault = 800;

    private readonly Lock _gate = new();
    private readonly UnpatchedSeeds _unpatched = new(seed => shared.Build.Run(args, seed));
    private readonly ISimulationSetup _setup = Setups.For(RunnerOptions.Parse(args, out _)!);

    /// <summary>Seeds that did not count because they violate without any patch.</summary>
    public IReadOnlyList<ulong> SeedsNotCounted => _unpatched.Failed;

    /// <summary>Runs mutants on several threads.</summary>
    /// <returns>One result a mutant, in the order given.</returns>
    public IReadOnlyList<MutantResult> RunAll(
        IReadOnlyList<Mutant> mutants, ulong firstSeed, int seedCount, int threadCount)
    {
        ArgumentNullException.ThrowIfNull(mutants);
        var results = new MutantResult[mutants.Count];
        var next = -1;
        var workers = new Thread[Math.Clamp(threadCount, 1, Math.Max(1, mutants.Count))];
        for (var i = 0; i < workers.Length; i++)
        {
            workers[i] = new Thread(() =>
            {
                while (Interlocked.Increment(ref next) is var at && at < mutants.Count)
                {
                    results[at] = Run(mutants[at], firstSeed, seedCount);
                    Announce(results[at]);
                }
            });
            workers[i].Start();
        }

        foreach (var worker in workers)
        {
            worker.Join();
        }

        return results;
    }

    /// <summary>Runs seeds against one mutant, until its rule catches it.</summary>
    public MutantResult Run(Mutant mutant, ulong firstSeed, int seedCount) => shared.SwitchOf(mutant) is { } number
        ? Search(mutant, firstSeed, seedCount, seed => RunIfReached(seed, mutant.Rule, number))
        : RunInOwnBuild(mutant, firstSeed, seedCount);

    private MutantResult RunInOwnBuild(Mutant mutant, ulong firstSeed, int seedCount)
    {
        if (shared.CompilerOf(mutant).Compile(mutant, out var error) is not { } image)
        {
            return new MutantResult(mutant, MutantVerdict.Error, 0, 0, "", error, 0);
        }

        var images = new Dictionary<string, byte[]> { [$"TimeMachine.{mutant.Project}"] = image };
        var shortRun = new MutantBuild(new SimulatorCopy(isShortRun: true, images));
        var longRun = new Lazy<MutantBuild>(() => new(new SimulatorCopy(isShortRun: false, images)));
        var runCount = 0;
        return Search(mutant, firstSeed, seedCount, seed =>
        {
            runCount++;
            var build = runCount <= SimulatorCopy.ShortSeedsMax ? shortRun : longRun.Value;
            return build.Run(args, seed, mutant.Rule);
        });
    }

    private SeedFinding? RunIfReached(ulong seed, string rule, int number)
    {
        if (_unpatched.IsUseless(seed, number))
        {
            return null;
        }

        var finding = shared.Build.Run(args, seed, rule, number);
        if (finding.Reached[number])
        {
            return finding;
        }

        _unpatched.Remember(seed, finding);
        return null;
    }

    private MutantResult Search(Mutant mutant, ulong firstSeed, int seedCount, Func<ulong, SeedFinding?> run)
    {
        var began = Stopwatch.GetTimestamp();
        var result = new MutantResult(mutant, MutantVerdict.Missed, 0, 0, "", "", 0);
        var seedsRun = 0;
        for (var seed = firstSeed; seed < firstSeed + (ulong)seedCount; seed++)
        {
            var finding = RuleSeeds.MayJudge(mutant.Rule, _setup, seed) ? run(seed) : null;
            seedsRun += finding is null ? 0 : 1;
            if (finding?.Violation is not var (checker, text)
                || (checker != MutantBuild.Hang && _unpatched.Fails(seed)))
            {
                continue;
            }

            var isRule = checker == mutant.Rule && checker is not (Violation.OtherException or MutantBuild.Hang);
            var verdict = isRule ? MutantVerdict.Caught : MutantVerdict.SeenByAnotherRule;
            result = result with { Verdict = verdict, Seed = seed, Checker = checker, Text = text };
            if (isRule || checker == MutantBuild.Hang)
            {
                break;
            }
        }

        return result with { SeedsRun = seedsRun, Seconds = Stopwatch.GetElapsedTime(began).TotalSeconds };
    }

    private void Announce(MutantResult result)
    {
        lock (_gate)
        {
            print(MutantReport.Line(result));
        }
    }
}
