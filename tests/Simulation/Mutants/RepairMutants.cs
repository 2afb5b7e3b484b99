namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in the repair of a replica that lacks rows.</summary>
internal static class RepairMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("leader-sends-no-rows", "RaftCore.Repair.cs", "_snapshotNeeds.Add(need);", "_ = need;")
        {
            Rule = "not-repaired",
        },
        new("repair-skips-the-entries-after-the-snapshot", "RaftCore.Snapshot.cs",
            "LacksRows ? index : Higher(_handedToApply, index);", "Higher(_handedToApply, index);")
        {
            Rule = "invariant: entry.Index == Point.Index + 1",
        },
        new("leader-without-rows-stays", "RaftCore.Repair.cs",
            "TransferLeadership(candidate.Replica, now);", "_ = now;") { Rule = "damaged-leader" },
    ];
}
