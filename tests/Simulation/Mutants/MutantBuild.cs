using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Runs seeds in a copy of the simulator over patched assemblies.</summary>
/// <param name="setupsType">See <see cref="MutantProbe.FirstViolation"/>.</param>
/// <param name="copy">The copy.</param>
/// <param name="switchCount">The number of bugs that the assemblies have behind switches.</param>
internal sealed class MutantBuild(Type setupsType, SimulatorCopy copy, int switchCount = 0)
{
    /// <summary>The rule that is reported when a seed never ends.</summary>
    public const string Hang = "hang";

    private static readonly TimeSpan SeedTimeMax = TimeSpan.FromMinutes(5);

    /// <summary>Runs a seed on its own thread, with a large stack. After a hang, that thread is left behind.</summary>
    public SeedFinding Run(ulong seed, int number = MutantSwitch.None)
    {
        var probe = copy.CopyOf<Func<Type, ulong, int, bool[], (string, string)?>>(
            typeof(MutantProbe), nameof(MutantProbe.FirstViolation));
        var reached = new bool[switchCount];
        (string, string)? violation = null;
        var worker = new Thread(() => violation = probe(copy.CopyOf(setupsType), seed, number, reached), 16 << 20)
        {
            IsBackground = true,
        };
        worker.Start();
        var hasEnded = worker.Join(SeedTimeMax);
        GC.KeepAlive(copy);
        return new SeedFinding(hasEnded ? violation : (Hang, $"seed {seed} never ends"), reached);
    }
}
