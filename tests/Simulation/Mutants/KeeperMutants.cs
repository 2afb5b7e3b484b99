namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in the keeper's decisions, in the reports that it reads, and in its orders.</summary>
internal static class KeeperMutants
{
    private const string Keeper = "Cluster/Keeper.cs";
    private const string Reports = "NodeReports.cs";
    private const string Step = "ReconcileStep.cs";
    private const string MemberEnded = "member-ended";
    private const string IsLost = "home is not null && (!home.Owns(member) || home.Dead.Contains(member));";
    private const string Departures = "Departures.cs";
    private const string Excludes = "IsSettled && Members.All(member => member.Replica != replica);";
    private const string MayLead = "core.Fitness.KeepsLeaders(now) && !isStopping,";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("learner-ended-as-a-leftover", "ReplicaReport.cs",
            Excludes, "IsSettled && Members.All(member => member.Replica != replica || !member.IsVoter);")
        {
            Rule = MemberEnded,
        },
        new("replica-ended-before-its-removal-commits", "ReplicaReport.cs",
            Excludes, "Members.All(member => member.Replica != replica);") { Rule = MemberEnded },
        new("old-report-ends-a-new-replica", Keeper,
            "existedBefore == true && leftover.Covers(replica)", "existedBefore == true || replica.Term.Value >= 0",
            "The leader reported before it added the replica.") { Rule = MemberEnded },
        new("leftovers-never-ended", Keeper,
            "orders.Leftovers.AddRange(LeftoversOf(trusted));", "") { Rule = "leftover-kept" },
        new("old-rows-deleted-while-a-copy-is-missing", Keeper,
            "IsHeard: true }) >= plan.ReplicaTarget", "IsHeard: true }) >= 1") { Rule = "deleted-before-replaced" },
        new("missing-report-taken-for-a-loss", Keeper,
            IsLost, "home is null || !home.Owns(member) || home.Dead.Contains(member);")
        {
            Rule = "removed-without-cause",
        },
        new("replicas-of-a-wiped-disk-stay-members", Keeper, IsLost, "home is not null && home.Dead.Contains(member);")
        {
            Rule = "not-as-planned",
        },
        new("damaged-replica-stays-a-member", Keeper, IsLost, "home is not null && !home.Owns(member);")
        {
            Rule = "not-as-planned",
        },
        new("new-disk-never-admitted", Keeper,
            "!(admitted.IsActive(node.Node) && admitted.KnowsDiskOf(report))", "!admitted.IsActive(node.Node)")
        {
            Rule = "not-as-planned",
        },
        new("node-retired-while-a-leader-is-missing", Departures,
            ": held is null || held.Contains(group);", ": false;") { Rule = "member-retired" },
        new("node-never-retired", Departures, ": isAway || GroupsHolding(", ": false && GroupsHolding(")
        {
            Rule = "not-retired",
        },
        new("step-carried-out-in-another-configuration", Step,
            "leader.ConfigurationIndex == ConfigurationIndex && ", "") { Rule = "stale-step" },
        new("stopping-node-may-lead", Reports, MayLead, "core.MayLead(now) && !engine.IsStorageFullOn(core.Self),")
            { Rule = "unfit-leader" },
        new("node-with-a-bad-clock-or-disk-may-lead", Reports, MayLead, "!isStopping,") { Rule = "unfit-leader" },
        new("handover-to-a-shorter-log", "Peers/NextLeader.cs",
            "left.RemoveAll(candidate => candidate.LagEntries > leastLag);", "") { Rule = "handover-target" },
        new("handover-to-a-node-that-just-started", "Peers/NextLeader.cs",
            "candidate.LeaderCount * WarmFactor < mostLeaders", "mostLeaders < 0") { Rule = "handover-target" },
        new("handover-to-a-reluctant-node", "Peers/NextLeader.cs",
            "left.RemoveAll(candidate => StandingOf(candidate) < bestStanding);", "") { Rule = "handover-target" },
    ];
}
