using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Flow;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Hours;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Lateness.Lanes;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Together;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Knows which kinds of run are made for a rule, so that its bugs can skip the other seeds.</summary>
internal static class RuleSeeds
{
    /// <summary>Returns false if the seed's run is not made for the rule.</summary>
    public static bool MayJudge(string rule, ISimulationSetup setup, ulong seed)
    {
        if (setup is not NodeSetup)
        {
            // The command line has chosen the kind of run.
            return true;
        }

        var kind = setup.ForSeed(seed);
        return rule.Split('-') switch
        {
            ["together", ..] => kind is TogetherSetup,
            ["front", ..] or ["level", "call"] => kind is FrontSetup,
            ["late", "beside", "lanes"] => kind is LanesSetup,
            ["late", ..] or ["attempt", "wasted"] or ["fault", "unreported"] => kind is LatenessSetup,
            ["forget", ..] => kind is Months.MonthsSetup,
            ["slow", "disk", ..] => kind is SlowDisks.SlowDiskSetup,
            ["loss" or "plan", ..] or ["version", "reused"] => kind is DisasterSetup,
            ["restart", "early"] or ["old", "replica", "leads"] => kind is DisasterSetup,
            ["hours", ..] => kind is NodeSetup && HoursSetup.IsFor(seed),
            ["lane" or "debounce", ..] => kind is NodeSetup && FlowSetup.IsFor(seed),
            ["alert", ..] => kind is NodeSetup && SimScheduler.HasAlerts(seed),
            ["damage" or "divergence", "unnoticed"] => kind is NodeSetup && ColdFiles.AreScrubbed(seed),
            ["lease", "late" or "timeout" or "concurrency"] => HasWorkers(kind, seed),
            ["lease", not "unconfirmed"] => kind is LatenessSetup || HasWorkers(kind, seed),
            ["too", "few", "copies"] or ["zone", "majority"] => HasRoutine(kind, seed),
            ["unsafe", "stop"] => kind is FrontSetup || HasRoutine(kind, seed),
            ["unsafe", "step"] => kind is LatenessSetup || HasRoutine(kind, seed),
            ["routine", "stuck"] => kind is FrontSetup or LatenessSetup or DisasterSetup || HasRoutine(kind, seed),
            ["job" or "schedule" or "operation" or "search" or "counts" or "write", ..] => kind is NodeSetup,
            _ => kind is not (TogetherSetup or SlowDisks.SlowDiskSetup or Months.MonthsSetup),
        };
    }

    private static bool HasWorkers(ISimulationSetup kind, ulong seed) =>
        kind is NodeSetup nodes && nodes.HasWorkers(seed);

    private static bool HasRoutine(ISimulationSetup kind, ulong seed) =>
        kind.Adjust(Swarming.Draw(new RunDraws(seed).Swarm)).Routine != RoutineKind.None;
}
