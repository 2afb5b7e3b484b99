using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Checks the steps that the product has called safe against the true state of the disks.</summary>
internal sealed class RoutineChecker(
    World world, ClusterPlan plan, IReadOnlyList<SimNode> nodes, CommittedMembers committed)
{
    private readonly HashSet<GroupId> _onceComplete = [];

    /// <summary>Checks that a new disk votes in all its planned vnodes, because the next disk may now be replaced.
    /// </summary>
    public void CheckFilled(SimNode node)
    {
        var core = node.Core!;
        foreach (var vnode in Enumerable.Range(0, plan.Target.VNodeCount).Select(static number => new VNodeId(number)))
        {
            var votes = core.Engine.Find(GroupId.Of(vnode)) is { } raft && raft.Configuration.IsVoter(raft.Self);
            if (!votes && plan.Target.IsReplica(vnode, core.Self))
            {
                world.Violate("unsafe-step", $"node {core.Self} counts as filled, but has no vote in vnode {vnode}");
            }
        }
    }

    /// <summary>Checks that every group keeps a majority of intact voters if the disks of some nodes are lost.
    /// </summary>
    public void CheckLoss(string rule, params SimNode[] lost) => CheckMajorities(rule, lost, static _ => true);

    /// <summary>Checks that every group keeps a majority of running voters if a node stops.</summary>
    public void CheckStop(SimNode stopping) =>
        CheckMajorities("unsafe-stop", [stopping], static node => node.Core is not null);

    /// <summary>Checks that each vnode has all its voters on nodes that still exist.</summary>
    public void CheckCopies(params SimNode[] gone)
    {
        Observe();
        foreach (var group in plan.Groups)
        {
            if (ConfigurationsOf(group, gone).All(each => CountIntact(each, gone) < plan.Target.Replicas))
            {
                world.Violate("copies-missing", $"group {group} counts as complete, and has too few intact voters");
            }
        }
    }

    /// <summary>Checks that a new cluster stores jobs only after each vnode has had all its voters.</summary>
    public void CheckFirstJobs(int copies)
    {
        Observe();
        _onceComplete.UnionWith(plan.Groups.Where(group => committed.NewestOf(group)?.VoterCount >= copies));
        if (_onceComplete.Count <= plan.Target.VNodeCount && nodes.Any(node => node.Core?.Tally.CreatedCount > 0))
        {
            world.Violate("too-few-copies", "a new cluster accepts jobs before all groups have their voters");
        }
    }

    /// <summary>Returns whether no group has a move left to make.</summary>
    public bool IsAsPlanned()
    {
        Observe();
        return plan.Groups.All(group => Newest(group) is var members && !IsChanging(group) && (group.IsSystem
            ? members.Members.Length == plan.Nodes.Count && members.VoterCount % 2 == 1
            : members.Members.Length == plan.Target.Replicas && members.VoterCount == plan.Target.Replicas
                && members.Members.ToArray().All(member => plan.Target.IsReplica(group.VNode, member.Node))));
    }

    /// <summary>Returns whether no group still has a member from an earlier disk of a node.</summary>
    public bool OwnsItsMembers(SimNode node) => plan.Groups.SelectMany(group => Newest(group).Members.ToArray())
        .All(member => member.Node.Value != node.Host.Address || node.Identity.Owns(member.Replica));

    private void CheckMajorities(string rule, SimNode[] without, Func<SimNode, bool> counts)
    {
        Observe();
        SimNode[] absent = [.. nodes.Where(node => without.Contains(node) || !counts(node))];
        foreach (var group in plan.Groups)
        {
            var isAffected = without.Any(node => CommittedMembers.Includes(Newest(group), new(node.Host.Address)));
            if (isAffected && ConfigurationsOf(group, without).All(each => CountIntact(each, absent) < each.Quorum))
            {
                var names = string.Join(' ', without.Select(static node => node.Host.Address));
                world.Violate(rule, $"without nodes {names}, group {group} has no majority among "
                    + string.Join(' ', Newest(group).Members.ToArray()));
            }
        }
    }

    /// <summary>Returns the committed configuration, and newer ones in which a remaining replica can be elected.
    /// </summary>
    private IEnumerable<Configuration> ConfigurationsOf(GroupId group, SimNode[] without) => nodes.Except(without)
        .Select(node => node.Core?.Engine.Find(group))
        .Where(static raft => raft?.ConfigurationIndex > raft?.CommitIndex)
        .Select(static raft => raft!.Configuration)
        .Append(Newest(group));

    private int CountIntact(Configuration members, SimNode[] absent) => members.Members.ToArray().Count(member =>
        member.Kind == MemberKind.Voter && nodes[member.Node.Value - 1] is var holder && !absent.Contains(holder)
        && holder.HasItsDisk && holder.Identity.Owns(member.Replica));

    private bool IsChanging(GroupId group) =>
        nodes.Any(node => node.Core?.Engine.Find(group) is { } raft && raft.ConfigurationIndex > raft.CommitIndex);

    private Configuration Newest(GroupId group) => committed.NewestOf(group) ?? Configuration.Empty;

    private void Observe()
    {
        foreach (var node in nodes)
        {
            committed.Observe(node);
        }
    }
}
