namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in healing, zones and the first start, and in what the product calls safe.</summary>
internal static class RoutineMutants
{
    private const string Stuck = "routine-stuck";
    private const string TooFewCopies = "too-few-copies";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("healing-begins-too-early", "Departures.cs",
            "SilentMs >= plan.HealAfterMs;", "SilentMs >= plan.HealAfterMs / 2;") { Rule = "retired-early" },
        new("replicas-of-an-away-node-never-rebuilt", "Healing.cs",
            "return plan with { Target = last.Target, Nodes = nodes };", "return plan;") { Rule = Stuck },
        new("returned-node-never-admitted", "Cluster/Keeper.cs",
            "!(admitted.IsActive(node.Node) && admitted.KnowsDiskOf(report))", "!admitted.KnowsDiskOf(report)")
        {
            Rule = Stuck,
        },
        new("vnodes-placed-without-zones", "ReplicaPlacement.cs",
            "return share < _shareMax;", "return share <= _shareMax;") { Rule = Stuck },
        new("system-voters-chosen-without-zones", "TargetNodes.cs",
            "VoterCountOf(nodes, view.Zones, votersMax)", "VoterCountOf(nodes, NodeZones.None, votersMax)")
        {
            Rule = Stuck,
        },
        new("health-judges-only-the-planned-zones", "ClusterHealth.cs", "(voters.Length - 1) / 2", "voters.Length")
        {
            Also = ("ReplicaPlacement.cs", "return share < _shareMax;", "return share <= _shareMax;"),
            Rule = "zone-majority",
        },
        new("first-start-ends-with-the-first-node", "FirstStart.cs",
            "planned.Count >= plan.ExpectedNodes && ", "") { Rule = TooFewCopies },
        new("jobs-accepted-during-the-first-start", "NodeContext.cs",
            "ExpectedNodes > 1 && ", "ExpectedNodes < 1 && ") { Rule = TooFewCopies },
        new("new-disk-ready-as-a-learner", "NodeFilling.cs",
            "where member.IsVoter || mayBeLearner", "where member.IsVoter || !member.IsVoter || mayBeLearner")
        {
            Also = ("NodeFilling.cs", "!group.IsSystem && !voting.Contains(group));", "!isNew);"),
            Rule = "unsafe-step",
        },
        new("stop-allowed-with-half-of-the-voters", "StopCheck.cs", "<= voters.Count / 2", "< voters.Count / 2")
        {
            Rule = "unsafe-stop",
        },
        new("stop-allowed-although-a-voter-is-down", "StopCheck.cs",
            "!leaving.Contains(member.Node) && copies.IsCopy(member);", "!leaving.Contains(member.Node);")
        {
            Rule = "unsafe-stop",
        },
    ];
}
