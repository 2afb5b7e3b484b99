using TimeMachine.Simulation.Toy;

namespace TimeMachine.Simulation.Runner;

/// <summary>The one place that says what the simulator runs.</summary>
public static class Setups
{
    /// <summary>Creates the setup for one thread.</summary>
    /// <param name="options">What the command line asks for.</param>
    public static ISimulationSetup For(RunnerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options switch
        {
            { IsKernelOnly: true } => new ToySetup(),
            { HasDisasters: true } => new Nodes.DisasterSetup(),
            { JudgesLateness: true } => new Lateness.LatenessSetup(),
            { HasBadLanes: true } => new Lateness.Lanes.LanesSetup(),
            { UsesFront: true } => new Front.FrontSetup(),
            { IsTogether: true } => new Together.TogetherSetup(),
            { HasSlowDisks: true } => new SlowDisks.SlowDiskSetup(),
            { SpansMonths: true } => new Months.MonthsSetup(),
            _ => new Nodes.NodeSetup(
                options.HasFiles, options.IsMixed, options.HasSmallLogs, options.IsRoutine, options.HasWorkers),
        };
    }
}
