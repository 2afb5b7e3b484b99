using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Moves every group's membership towards the plan, online, one step per group at a time. Runs on the system
/// group's leader. After a change of leader, it recovers its state from the groups' reports.</summary>
/// <remarks>Two reconcilers may run briefly, and reports may be stale. Both are safe: every step names the
/// configuration that it was decided on, and a group's leader refuses it on any other.</remarks>
public sealed class Reconciler(ReconcilerOptions options)
{
    private readonly Dictionary<GroupId, (ReconcileStep Step, MonoMs Since)> _underWay = [];
    private readonly Dictionary<NodeId, int> _catchUps = [];
    private readonly CatchUpWindows _windows = new(options);
    private readonly LeaderPace _pace = new(options);

    /// <summary>Appends the next steps: at most one per group, and none for a group with a step in progress.</summary>
    public void Advance(ClusterView view, MonoMs now, List<ReconcileStep> steps)
    {
        CountCatchUps(view);
        _windows.Observe(view);
        _pace.Observe(view, now);
        var transfers = 0;
        foreach (var group in view.Groups)
        {
            if (IsUnderWay(group, now))
            {
                transfers += _underWay[group.Group].Step.Kind == ReconcileKind.TransferLeadership ? 1 : 0;
                continue;
            }

            if (IsAsPlanned(view, group))
            {
                continue;
            }

            var plan = new GroupPlan(view, group, TargetOf(view, group), options);
            var step = plan.Next(node => IsSmall(group) || _catchUps.GetValueOrDefault(node) < _windows.WidthOf(node));
            if (step is null && transfers < options.BalancingTransfersMax
                && plan.Balance() is { } transfer && _pace.TryGive(transfer.Node, IsSmall(group), now))
            {
                step = transfer;
            }

            transfers += step is { Kind: ReconcileKind.TransferLeadership } ? 1 : 0;
            Begin(group, step, now, steps);
        }

        if (_underWay.Count == 0 && _catchUps.Count == 0)
        {
            _windows.Reset();
        }
    }

    /// <summary>Forgets a group's refused or failed step, so that the next round decides again.</summary>
    public void OnRefused(GroupId group) => _underWay.Remove(group);

    /// <summary>Returns whether a vnode has exactly its planned voters and leader. Most vnodes do, and this check
    /// allocates nothing, unlike a <see cref="GroupPlan"/>.</summary>
    private static bool IsAsPlanned(ClusterView view, GroupStatus group)
    {
        if (group.Group.IsSystem || view.Lost.Count > 0 || group.Replicas.Count != view.Target.Replicas)
        {
            return false;
        }

        var planned = view.Target.ReplicasOf(group.Group.VNode);
        var found = 0;
        for (var i = 0; i < group.Replicas.Count; i++)
        {
            var replica = group.Replicas[i];
            var place = planned.IndexOf(replica.Node);
            var isRightRole = replica.IsVoter && (place == 0) == (replica.Replica == group.Leader);
            found |= isRightRole && place >= 0 ? 1 << place : 0;
        }

        return found == (1 << planned.Length) - 1;
    }

    private TargetNodes TargetOf(ClusterView view, GroupStatus group) => group.Group.IsSystem
        ? TargetNodes.OfSystem(view, group, options.SystemVotersMax)
        : TargetNodes.OfVNode(view, group.Group);

    /// <summary>Returns whether a new member gets all of the group's state in a moment, as in a new cluster.</summary>
    private bool IsSmall(GroupStatus group) => group.EntryCount <= options.SmallGroupEntriesMax;

    private void Begin(GroupStatus group, ReconcileStep? decided, MonoMs now, List<ReconcileStep> steps)
    {
        if (decided is not { } step)
        {
            return;
        }

        if (step.Kind == ReconcileKind.AddLearner && !IsSmall(group))
        {
            _catchUps[step.Node] = _catchUps.GetValueOrDefault(step.Node) + 1;
        }

        if (step.Kind == ReconcileKind.Promote && !IsSmall(group))
        {
            _windows.OnCaughtUp(step.Node);
        }

        _underWay[step.Group] = (step, now);
        steps.Add(step);
    }

    private bool IsUnderWay(GroupStatus group, MonoMs now)
    {
        if (!_underWay.TryGetValue(group.Group, out var current))
        {
            return false;
        }

        if (!HasHappened(current.Step, group) && now - current.Since < options.StepTimeoutMs)
        {
            return true;
        }

        _underWay.Remove(group.Group);
        return false;
    }

    private static bool HasHappened(ReconcileStep step, GroupStatus group) => step.Kind switch
    {
        ReconcileKind.AddLearner => group.Replicas.Any(replica => replica.Node == step.Node),
        ReconcileKind.Promote => group.Replicas.Any(replica => replica.Replica == step.Replica && replica.IsVoter),
        ReconcileKind.Remove => group.Replicas.All(replica => replica.Replica != step.Replica),
        ReconcileKind.TransferLeadership => group.Leader == step.Replica,
        _ => throw new InvariantViolationException("unknown kind of step"),
    };

    private void CountCatchUps(ClusterView view)
    {
        _catchUps.Clear();
        foreach (var group in view.Groups)
        {
            foreach (var replica in group.Replicas)
            {
                if (!replica.IsVoter && replica.LagEntries > options.CaughtUpLagMax)
                {
                    _catchUps[replica.Node] = _catchUps.GetValueOrDefault(replica.Node) + 1;
                }
            }

            if (!IsSmall(group) && _underWay.TryGetValue(group.Group, out var current)
                && current.Step.Kind == ReconcileKind.AddLearner && !HasHappened(current.Step, group))
            {
                _catchUps[current.Step.Node] = _catchUps.GetValueOrDefault(current.Step.Node) + 1;
            }
        }
    }
}
