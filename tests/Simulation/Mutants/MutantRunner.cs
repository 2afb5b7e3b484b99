using System.Diagnostics;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Switches deliberate bugs on, one at a time, and runs ordinary seeds against each.</summary>
public sealed class MutantRunner(Type setupsType, Action<string> print)
{
    /// <summary>A bug that so many seeds do not see was missed.</summary>
    public const int SeedsDefault = 500;

    private readonly Lock _gate = new();
    private readonly Lazy<MutantCompiler>[] _compilers = Array.ConvertAll(
        Enum.GetValues<MutatedProject>(), project => new Lazy<MutantCompiler>(() => new(ProjectSources.Load(project))));

    private UnpatchedSeeds _unpatched = new(
        seed => new SeedFinding(MutantProbe.FirstViolation(setupsType, seed, MutantSwitch.None, []), []));

    /// <summary>Seeds that did not count because they violate without any patch.</summary>
    public int SeedsNotCounted => _unpatched.FailedCount;

    /// <summary>Runs mutants on several threads. They share one build, as far as switches can select them.</summary>
    /// <returns>One result a mutant, in the order given.</returns>
    public IReadOnlyList<MutantResult> RunAll(
        IReadOnlyList<Mutant> mutants, ulong firstSeed, int seedCount, int threadCount)
    {
        ArgumentNullException.ThrowIfNull(mutants);
        var switched = mutants.Where(mutant => mutants.Count > 1 && CompilerOf(mutant).CanSwitch(mutant)).ToList();
        var shared = switched.Count > 0 ? Share(switched) : null;
        var results = new MutantResult[mutants.Count];
        var next = -1;
        var workers = new Thread[Math.Clamp(threadCount, 1, Math.Max(1, mutants.Count))];
        for (var i = 0; i < workers.Length; i++)
        {
            workers[i] = new Thread(() =>
            {
                while (Interlocked.Increment(ref next) is var at && at < mutants.Count)
                {
                    var number = switched.IndexOf(mutants[at]);
                    results[at] = number < 0
                        ? Run(mutants[at], firstSeed, seedCount)
                        : Search(mutants[at], firstSeed, seedCount, seed => RunIfReached(shared!, seed, number));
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

    /// <summary>Runs seeds against the unpatched sources, compiled and loaded like a mutant's.</summary>
    public MutantResult RunUnpatched(MutatedProject project, ulong firstSeed, int seedCount)
    {
        var unpatched = new Mutant("unpatched", "", "", "") { Project = project };
        return Probe(unpatched, CompilerOf(unpatched).Compile(out var error), error, firstSeed, seedCount);
    }

    /// <summary>Runs seeds against one mutant, in its own build.</summary>
    public MutantResult Run(Mutant mutant, ulong firstSeed, int seedCount) =>
        Probe(mutant, CompilerOf(mutant).Compile(mutant, out var error), error, firstSeed, seedCount);

    private MutantCompiler CompilerOf(Mutant mutant) => _compilers[(int)mutant.Project].Value;

    private MutantResult Probe(Mutant mutant, byte[]? image, string error, ulong firstSeed, int seedCount)
    {
        if (image is null)
        {
            return new MutantResult(mutant, MutantVerdict.Error, 0, 0, "", error, 0);
        }

        var images = new Dictionary<string, byte[]> { [$"TimeMachine.{mutant.Project}"] = image };
        var shortRun = new MutantBuild(setupsType, new SimulatorCopy(setupsType.Assembly, isShortRun: true, images));
        var longRun = new Lazy<MutantBuild>(
            () => new(setupsType, new SimulatorCopy(setupsType.Assembly, isShortRun: false, images)));
        return Search(mutant, firstSeed, seedCount, seed =>
            (seed - firstSeed < SimulatorCopy.ShortSeedsMax ? shortRun : longRun.Value).Run(seed));
    }

    private MutantBuild Share(List<Mutant> mutants)
    {
        var images = mutants.Index().GroupBy(bug => bug.Item.Project).ToDictionary(
            bugs => $"TimeMachine.{bugs.Key}", bugs => _compilers[(int)bugs.Key].Value.CompileSwitched(bugs));
        var copy = new SimulatorCopy(setupsType.Assembly, isShortRun: false, images);
        var shared = new MutantBuild(setupsType, copy, mutants.Count);
        _unpatched = new UnpatchedSeeds(seed => shared.Run(seed));
        return shared;
    }

    private SeedFinding? RunIfReached(MutantBuild shared, ulong seed, int number) =>
        _unpatched.Reaches(seed, number) && !_unpatched.Fails(seed) ? shared.Run(seed, number) : null;

    private MutantResult Search(Mutant mutant, ulong firstSeed, int seedCount, Func<ulong, SeedFinding?> run)
    {
        var began = Stopwatch.GetTimestamp();
        var result = new MutantResult(mutant, MutantVerdict.Missed, 0, 0, "", "", 0);
        var seedsRun = 0;
        for (var seed = firstSeed; seed < firstSeed + (ulong)seedCount; seed++)
        {
            var finding = run(seed);
            seedsRun += finding is null ? 0 : 1;
            if (finding?.Violation is not var (checker, text)
                || (checker != MutantBuild.Hang && _unpatched.Fails(seed)))
            {
                continue;
            }

            var isRule = mutant.Rule.Length == 0 || mutant.Rule == checker;
            var verdict = isRule ? MutantVerdict.Caught : MutantVerdict.SeenByAnotherRule;
            result = result with { Verdict = verdict, Seed = seed, Checker = checker, Text = text };

            // A run ends at its first violation. In a later seed, the required rule may be the first.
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
