using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Whether a node may be stopped now: every group keeps a majority of up-to-date voters without it, and
/// it could return.</summary>
/// <remarks>A missing report proves nothing, so it counts against the stop. The result holds until another node stops
/// or fails.</remarks>
public sealed record StopCheck
{
    /// <summary>The groups that would have no majority without the node, or have none already; ascending.</summary>
    public IReadOnlyList<GroupId> Endangered { get; private init; } = [];

    /// <summary>Whether waiting does not help: each endangered group has all its copies, but the plan has too few.
    /// </summary>
    public bool IsOutageUnavoidable { get; private init; }

    /// <summary>The number of groups that the node leads, the system group included.</summary>
    public int LeaderCount { get; private init; }

    /// <summary>The result in a sentence, without a full stop.</summary>
    public string Reason { get; private init; } = "";

    public bool MayStop { get; private init; }

    /// <summary>Checks one node, which need not run.</summary>
    /// <param name="node">The node that is to stop.</param>
    /// <param name="plan">The intended state.</param>
    /// <param name="reports">Reports that were requested for this check.</param>
    /// <param name="leaving">The nodes that are drained or stopping. Their copies do not count.</param>
    public static StopCheck Of(NodeId node, KeeperPlan plan, ClusterReports reports, IReadOnlySet<NodeId> leaving)
    {
        var copies = new Copies(plan, reports);
        var held = reports.Of(node)?.Replicas.Select(static replica => replica.Group).ToHashSet();
        var endangered = copies.Groups.Where(IsEndangered).ToList();
        var obstacle = CertificateProblems.FindObstacle(node, plan, reports)
            ?? (endangered.Count == 0 ? FindBrokenLink(node, plan, reports) : null);
        var isUnavoidable = obstacle is null && endangered.Count > 0 && endangered.TrueForAll(IsAtItsBest);
        var missed = plan.Nodes.Where(other => other.Node != node
            && (leaving.Contains(other.Node) || (other.IsIn && reports.Of(other.Node) is null)));
        var full = plan.Nodes.Where(other => IsFuller(other.Node));
        var isCut = reports.All.Any(static report => report.CutFrom.Count > 0);
        var cause = CauseOf(isUnavoidable, [.. missed], [.. full], isCut);
        return new StopCheck
        {
            MayStop = endangered.Count == 0 && obstacle is null,
            Endangered = endangered,
            IsOutageUnavoidable = isUnavoidable,
            LeaderCount = reports.Leaders.Count(leader => leader.Node == node),
            Reason = obstacle is not null ? $"the cluster would lose a node that cannot return: {obstacle}"
                : endangered.Count == 0 ? "every vnode and the system group keep their majority"
                : $"{NameOf(endangered)} would have no majority: {cause}",
        };

        bool IsEndangered(GroupId group)
        {
            var isHeld = held?.Contains(group) ?? copies.IsPlanned(group, node);
            if (reports.LeaderOf(group)?.Report is not { IsSettled: true } leader)
            {
                // The members are unknown, or a change of them may still be undone.
                return isHeld;
            }

            var voters = leader.Members.Where(static member => member.IsVoter).ToList();
            return voters.Exists(voter => voter.Node == node) && CountLinked(voters) <= voters.Count / 2;
        }

        // The present leader may be the only node that reaches all others.
        int CountLinked(List<ReplicaStatus> voters)
        {
            var staying = voters.FindAll(Stays);
            var counts = staying.Select(one => staying.Count(other => !reports.IsCut(one.Node, other.Node)));
            return counts.DefaultIfEmpty().Max();
        }

        bool IsAtItsBest(GroupId group) => copies.WantedOf(group) < Copies.TolerantVotersMin
            && reports.LeaderOf(group)?.Report is { IsSettled: true } leader
            && leader.Members.All(member => !member.IsVoter || member.Node == node || Stays(member))
            && copies.HasAllVoters(leader);

        bool Stays(ReplicaStatus member) =>
            member.Node != node && !IsFuller(member.Node) && !leaving.Contains(member.Node) && copies.IsCopy(member);

        // Stopping a full node takes no room from its groups, and may be the way to enlarge its disk.
        bool IsFuller(NodeId other) =>
            reports.Of(other) is { IsStorageFull: true } && reports.Of(node) is { IsStorageFull: false };
    }

    /// <summary>Names some groups, which must be in ascending order.</summary>
    internal static string NameOf(List<GroupId> groups) =>
        !groups[0].IsSystem ? $"{groups.Count} vnodes"
        : groups.Count == 1 ? "the system group"
        : $"{groups.Count - 1} vnodes and the system group";

    /// <summary>A starting node needs a response from each running one.</summary>
    private static string? FindBrokenLink(NodeId node, KeeperPlan plan, ClusterReports reports)
    {
        var mustReturn = reports.Of(node) is not null && plan.Nodes.Any(own => own.Node == node && own.IsIn);
        var cut = plan.Nodes.Where(other => reports.Of(other.Node) is not null && reports.IsCut(node, other.Node));
        return mustReturn && NamesOf([.. cut]) is { Length: > 0 } names ? $"its link to {names} is broken" : null;
    }

    private static string CauseOf(bool isUnavoidable, List<KeeperNode> missed, List<KeeperNode> full, bool isCut)
    {
        if (isUnavoidable)
        {
            return $"the cluster keeps fewer than {Copies.TolerantVotersMin} replicas";
        }

        if (missed.Count > 0)
        {
            return $"down, drained or stopping: {NamesOf(missed)}";
        }

        if (isCut)
        {
            return "a link between other nodes is broken";
        }

        return full.Count > 0 ? $"storage full: {NamesOf(full)}" : "other replicas are missing or still catch up";
    }

    private static string NamesOf(List<KeeperNode> nodes) => string.Join(", ", nodes.Select(static node => node.Name));
}
