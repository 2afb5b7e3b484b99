namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in the background checks of stored data.</summary>
internal static class ScrubMutants
{
    private const string Pass = "DiskPass.cs";
    private const string Comparison = "Comparing/Comparison.cs";
    private const string Unnoticed = "damage-unnoticed";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("scrub-reads-nothing", "Scrubber.cs",
            "files.Scrub(from, options.StepBytes);", "default(ScrubStep);") { Rule = Unnoticed },
        new("scrub-reads-only-the-beginning", "Scrubber.cs",
            "Continue(step.Next, begunAt", "Continue(null, begunAt") { Rule = Unnoticed },
        new("scrub-skips-every-other-store", Pass,
            "Group = Progress.Group + 1,", "Group = Progress.Group + 2,") { Rule = Unnoticed },
        new("scrub-ignores-damage", Pass, "loop.LoseRows(group, reason);", "") { Rule = Unnoticed },
        new("failed-scrub-taken-for-damage", Pass,
            "loop.NoteDiskError(group, failure);", "loop.LoseReplica(group, failure.Message);")
        {
            Rule = "lost-without-cause",
        },
        new("one-voter-outvotes-a-replica", Comparison,
            "Contradicts(mark, other) && HasMajority(other));", "Contradicts(mark, other));")
        {
            Rule = "lost-without-cause",
        },
        new("hashes-of-different-entries-compared", Comparison,
            "mark.Index == other.Index && mark.Term", "mark.Term") { Rule = "lost-without-cause" },
        new("outvoted-replica-stays", "Comparisons.cs",
            "node.Replicas.MarkDamaged(replica, now, output);", "") { Rule = "divergence-unnoticed" },
    ];
}
