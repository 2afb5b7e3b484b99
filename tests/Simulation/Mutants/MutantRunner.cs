using System.Diagnostics;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Switches deliberate bugs on, one at a time, and runs ordinary seeds against each.</summary>
public sealed class MutantRunner(Type setupsType, Action<string> print)
{
    /// <summary>A bug that so many seeds do not see was missed.</summary>
    public const int SeedsDefault = 500;

    /// <summary>A seed that takes longer than this, in seconds, never ends: the bug shows as a hang.</summary>
    public const int SeedSecondsMax = 300;

    private readonly Lock _gate = new();
    private readonly Lazy<MutantCompiler>[] _compilers = Array.ConvertAll(
        Enum.GetValues<MutatedProject>(), project => new Lazy<MutantCompiler>(() => new(ProjectSources.Load(project))));

    private readonly UnpatchedSeeds _unpatched = new(setupsType);

    private delegate (string Checker, string Text)? SeedsRun(ulong firstSeed, int seedCount, long[] progress);

    /// <summary>Seeds that did not count because they violate without any patch.</summary>
    public int SeedsNotCounted => _unpatched.FailedCount;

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

    /// <summary>Runs seeds against the unpatched sources, compiled and loaded like a mutant's.</summary>
    public MutantResult RunUnpatched(MutatedProject project, ulong firstSeed, int seedCount)
    {
        var unpatched = new Mutant("unpatched", "", "", "") { Project = project };
        return Probe(unpatched, CompilerOf(unpatched).Compile(out var error), error, firstSeed, seedCount);
    }

    /// <summary>Runs seeds against one mutant.</summary>
    public MutantResult Run(Mutant mutant, ulong firstSeed, int seedCount) =>
        Probe(mutant, CompilerOf(mutant).Compile(mutant, out var error), error, firstSeed, seedCount);

    private MutantCompiler CompilerOf(Mutant mutant) => _compilers[(int)mutant.Project].Value;

    private MutantResult Probe(Mutant mutant, byte[]? image, string error, ulong firstSeed, int seedCount)
    {
        if (image is null)
        {
            return new MutantResult(mutant, MutantVerdict.Error, 0, 0, "", error, 0);
        }

        var began = Stopwatch.GetTimestamp();
        var shortRun = FreshRun(mutant.Project, image, isShortRun: true);
        var longRun = new Lazy<SeedsRun>(() => FreshRun(mutant.Project, image, isShortRun: false));
        MutantResult? seen = null;
        for (var begun = 0; begun < seedCount;)
        {
            var progress = new long[1];
            var (seed, finding) = (firstSeed + (ulong)begun, ((string, string)?)null);
            var (run, end) = begun < SimulatorCopy.ShortSeedsMax
                ? (shortRun, Math.Min(seedCount, SimulatorCopy.ShortSeedsMax))
                : (longRun.Value, seedCount);
            var hasEnded = TryRun(() => finding = run(seed, end - begun, progress), progress);
            begun += (int)progress[0];
            seed = firstSeed + (ulong)begun - 1;
            var found = hasEnded ? finding : ("hang", $"seed {seed} never ends");
            if (found is not var (checker, text))
            {
                continue;
            }

            if (!hasEnded || !_unpatched.Fails(seed))
            {
                var isRule = mutant.Rule.Length == 0 || mutant.Rule == checker;
                var verdict = isRule ? MutantVerdict.Caught : MutantVerdict.SeenByAnotherRule;
                var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
                seen = new MutantResult(mutant, verdict, begun, seed, checker, text, seconds);

                // A run ends at its first violation. In a later seed, the required rule may be the first.
                if (isRule || !hasEnded)
                {
                    break;
                }
            }
        }

        var total = Stopwatch.GetElapsedTime(began).TotalSeconds;
        return seen ?? new MutantResult(mutant, MutantVerdict.Missed, seedCount, 0, "", "", total);
    }

    /// <summary>Runs seeds in a fresh copy of the simulator over the given assembly.</summary>
    private SeedsRun FreshRun(MutatedProject project, byte[] image, bool isShortRun)
    {
        var copy = new SimulatorCopy(setupsType.Assembly, isShortRun, ($"TimeMachine.{project}", image));
        var probe = copy.CopyOf<Func<Type, ulong, int, long[], string[]?>>(
            typeof(MutantProbe), nameof(MutantProbe.FirstViolation));
        return (firstSeed, seedCount, progress) =>
        {
            var found = probe(copy.CopyOf(setupsType), firstSeed, seedCount, progress);
            GC.KeepAlive(copy);
            return found is null ? null : (found[0], found[1]);
        };
    }

    /// <summary>Runs on a thread of its own, with a large stack.</summary>
    /// <returns>False if a seed does not end; its thread is left behind.</returns>
    private static bool TryRun(Action action, long[] progress)
    {
        var worker = new Thread(() => action(), 16 << 20) { IsBackground = true };
        worker.Start();
        return !IsHanging(worker, progress);
    }

    private static bool IsHanging(Thread worker, long[] progress)
    {
        var seen = 0L;
        var since = Stopwatch.GetTimestamp();
        while (!worker.Join(100))
        {
            var now = Volatile.Read(ref progress[0]);
            if (now != seen)
            {
                seen = now;
                since = Stopwatch.GetTimestamp();
            }
            else if (Stopwatch.GetElapsedTime(since).TotalSeconds > SeedSecondsMax)
            {
                return true;
            }
        }

        return false;
    }

    private void Announce(MutantResult result)
    {
        lock (_gate)
        {
            print(MutantReport.Line(result));
        }
    }
}
