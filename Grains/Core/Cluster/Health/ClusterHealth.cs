using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>The health of the whole cluster, as any node can find it: it needs no leader and no SQL database.</summary>
/// <remarks>A missing report counts against the cluster, so a node that is cut off reports red.</remarks>
public sealed record ClusterHealth
{
    /// <summary>The groups for which no leader was reported, ascending.</summary>
    public IReadOnlyList<GroupId> Leaderless { get; private init; } = [];

    /// <summary>The groups that have a leader, but fewer up-to-date voters than they should; ascending.</summary>
    public IReadOnlyList<GroupId> UnderReplicated { get; private init; } = [];

    /// <summary>The names of the plan's nodes that did not report.</summary>
    public IReadOnlyList<string> DownNodes { get; private init; } = [];

    /// <summary>The number of nodes in the plan.</summary>
    public int NodeCount { get; private init; }

    /// <summary>The worst come first.</summary>
    public IReadOnlyList<HealthProblem> Problems { get; private init; } = [];

    public HealthStatus Status => Problems.Count == 0 ? HealthStatus.Green : Problems[0].Status;

    /// <summary>Says how many nodes run, and names the others.</summary>
    public string Attendance => DownNodes.Count == 0
        ? "all nodes run"
        : $"{NodeCount - DownNodes.Count} of {NodeCount} nodes {(NodeCount - DownNodes.Count == 1 ? "runs" : "run")}; "
            + $"waiting for {string.Join(", ", DownNodes)}";

    /// <summary>Judges one round of reports.</summary>
    /// <param name="plan">The intended state.</param>
    /// <param name="reports">The reports of the nodes that responded.</param>
    /// <param name="justBefore">A round that ended a moment earlier, or null. While a leadership moves, one round can
    /// miss both leaders, so a leader of that round counts if its node still responds.</param>
    public static ClusterHealth Of(KeeperPlan plan, ClusterReports reports, ClusterReports? justBefore = null)
    {
        var copies = new Copies(plan, reports);
        var nodes = plan.Nodes.Where(static node => node.IsIn).ToList();
        var health = new ClusterHealth
        {
            Leaderless = [.. copies.Groups.Where(group => LeaderOf(group) is null)],
            UnderReplicated = [.. copies.Groups.Where(IsUnderReplicated)],
            DownNodes = [.. nodes.Where(node => reports.Of(node.Node) is null).Select(static node => node.Name)],
            NodeCount = nodes.Count,
        };
        var full = nodes.Where(node => reports.Of(node.Node) is { IsStorageFull: true });
        var problems = health.FindProblems(plan, [.. full.Select(static node => node.Name)]);
        var leaders = copies.Groups.Select(LeaderOf).OfType<ReplicaReport>();
        return health.With(problems
            .Concat(DamageProblems.Find(nodes, reports))
            .Concat(ContentProblems.Find(nodes, reports))
            .Concat(DelayProblems.Find(nodes, reports))
            .Concat(CertificateProblems.Find(nodes, reports))
            .Concat(BackupProblems.Find(nodes, reports))
            .Concat(UndecidedJobs.Find(reports))
            .Concat(FindZoneProblem(plan, leaders))
            .Concat(TimeZoneProblems.Find(nodes, reports)));

        bool IsUnderReplicated(GroupId group) => LeaderOf(group)?.Members.Count(copies.IsCopy) < copies.WantedOf(group);

        ReplicaReport? LeaderOf(GroupId group) => reports.LeaderOf(group)?.Report
            ?? (justBefore?.LeaderOf(group) is { } last && reports.Of(last.Node) is not null ? last.Report : null);
    }

    /// <summary>Adds problems that the reports do not show.</summary>
    public ClusterHealth With(IEnumerable<HealthProblem> problems) =>
        this with { Problems = [.. Problems.Concat(problems).OrderByDescending(static problem => problem.Status)] };

    /// <summary>Checks the plan, the current voters, and the voters after each planned addition. When a replica moves
    /// within its zone, the old and the new replica both vote for a moment.</summary>
    private static HealthProblem[] FindZoneProblem(KeeperPlan plan, IEnumerable<ReplicaReport> leaders)
    {
        var zones = plan.ReadZones();
        var warning = zones.WarningFor(plan.ListMembers(), plan.Target.Replicas);
        if (warning.Length == 0 && leaders.Where(DependsOnOneZone).ToList() is { Count: > 0 } exposed)
        {
            warning = "Replicas are not at their planned places, so the loss of one zone may stop "
                + $"{StopCheck.NameOf(exposed.ConvertAll(static leader => leader.Group))}.";
        }

        return warning.Length == 0 ? [] : [new("zones", warning)];

        bool DependsOnOneZone(ReplicaReport leader)
        {
            NodeId[] voters =
                [.. leader.Members.Where(static member => member.IsVoter).Select(static member => member.Node)];
            NodeId[] planned = leader.Group.IsSystem ? [] : [.. plan.Target.ReplicasOf(leader.Group.VNode)];
            return HasHalf(voters) || planned.Except(voters).Any(coming => HasHalf([.. voters, coming]));
        }

        bool HasHalf(NodeId[] voters) => zones.HasLarger(voters, (voters.Length - 1) / 2);
    }

    private IEnumerable<HealthProblem> FindProblems(KeeperPlan plan, List<string> full)
    {
        var ofAll = $"of {plan.Target.VNodeCount} vnodes";
        if (Leaderless.Count(static group => !group.IsSystem) is > 0 and var leaderlessCount)
        {
            yield return new(
                "vnodes_leaderless",
                $"{leaderlessCount} {ofAll} have no leader. Their jobs cannot be read, changed or sent.",
                HealthStatus.Red);
        }

        if (Leaderless.Contains(GroupId.System))
        {
            yield return new("system_group_leaderless", "The system group has no leader.", HealthStatus.Red);
        }

        if (DownNodes.Count > 0)
        {
            yield return new("nodes_down", $"These nodes do not respond: {string.Join(", ", DownNodes)}.");
        }

        if (UnderReplicated.Count(static group => !group.IsSystem) is > 0 and var shortCount)
        {
            yield return new("vnodes_under_replicated", $"{shortCount} {ofAll} have too few up-to-date replicas.");
        }

        if (UnderReplicated.Contains(GroupId.System))
        {
            yield return new("system_group_under_replicated", "The system group has too few up-to-date replicas.");
        }

        if (plan.Target.Replicas < plan.ReplicaTarget)
        {
            yield return new(
                "too_few_nodes",
                $"There are too few nodes, so each vnode has {plan.Target.Replicas} of {plan.ReplicaTarget} replicas.");
        }

        if (full.Count > 0)
        {
            yield return new("storage_full", $"The storage of these nodes is full: {string.Join(", ", full)}.");
        }
    }
}
