namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in finding a slow disk, and in moving leaders away from it.</summary>
internal static class SlowDiskMutants
{
    private const string SlowDisks = "Fitness/SlowDisks.cs";
    private const string Pace = "DiskPace.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("leader-stays-on-a-slow-disk", "Handovers.cs", "if (fitness.Disks.IsOutpaced)", "if (now.Value < 0)")
        {
            Rule = "slow-disk-late",
        },
        new("waiting-jobs-start-no-probe", SlowDisks, "JobWaitMs(now) >= DiskPace.SlowMs", "JobWaitMs(now) < 0")
        {
            Rule = "slow-disk-late",
        },
        new("leaders-return-to-a-slow-disk", "Fitness.cs", "&& !Disks.IsOutpaced\n", "\n")
        {
            Rule = "slow-disk-flap",
        },
        new("leaders-move-between-equal-disks", SlowDisks, "?? 0) < UsualMs / factor;", "?? 0) < UsualMs * factor;")
        {
            Rule = "slow-disk-flap",
        },
        new("leaders-step-down-in-a-shared-stall", SlowDisks, "= now + ElectionMaxMs;", "= now;")
        {
            Rule = "slow-disk-flap",
        },
        new("slow-disk-not-named", "NodeReports.cs", "SlowDisks = core.Fitness.SlowDisks,", "")
        {
            Rule = "slow-disk-unreported",
        },
        new("slow-disk-stays-slow", SlowDisks, "_slowLog.Observe(_log.IsSlow,",
            "_slowLog.Observe(_log.IsSlow || _slowLog.IsLasting,") { Rule = "slow-disk-uncleared" },
        new("probes-never-end", Pace, "now >= _suspectedUntil)", "now.Value < 0)") { Rule = "slow-disk-idle" },
    ];
}
