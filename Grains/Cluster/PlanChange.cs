using TimeMachine.Core.Cluster;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Grains.Cluster;

/// <summary>Changes the plan. Each method returns the new plan, or the old one if nothing changes.</summary>
public static class PlanChange
{
    /// <summary>Creates the plan of a new cluster with one node.</summary>
    public static ClusterPlan Begin(string node, int vnodeCount, int replicaTarget, string? zone = null) =>
        Planned(new ClusterPlan
        {
            VNodeCount = vnodeCount,
            ReplicaTarget = replicaTarget,
            FormedBy = node,
            Nodes = [new PlannedNode { Id = 1, Name = node, IsIn = true, Zone = zone is "" ? null : zone }],
        });

    /// <summary>Adds a node that has started, and plans replicas for it if it joins by itself. A node that cannot read
    /// the cluster's feature level is not added.</summary>
    /// <remarks>An empty <paramref name="zone"/> means none. Null keeps the zone.</remarks>
    public static ClusterPlan Register(
        ClusterPlan plan, string node, bool joins, FeatureLevel levelMax, string? zone = null)
    {
        if (levelMax.Value < plan.Level)
        {
            return plan;
        }

        var named = zone is "" ? null : zone;
        if (plan.Find(node) is { } present)
        {
            return zone is null || present.Zone == named ? plan : Planned(plan with
            {
                Nodes = plan.Nodes.ConvertAll(known => known == present ? known with { Zone = named } : known),
            });
        }

        return plan.Apply(content => content.AddNode(node, joins, named));
    }

    public static ClusterPlan RaiseLevel(ClusterPlan plan, FeatureLevel level) =>
        plan.Apply(content => content.RaiseLevel(level));

    public static ClusterPlan ConfirmFormed(ClusterPlan plan) => plan.Apply(static content => content.ConfirmFormed());

    /// <summary>Records how far a node's disk is written. No other node needs this, so the revision stays.</summary>
    public static ClusterPlan NoteDisk(ClusterPlan plan, string node, uint disk, long batch)
    {
        var isNews = plan.Find(node) is { } known && (known.Disk != disk || known.Batch != batch);
        return !isNews ? plan : plan with
        {
            Nodes = plan.Nodes.ConvertAll(
                other => other.Name == node ? other with { Disk = disk, Batch = batch } : other),
        };
    }

    /// <summary>Adds a known node to the cluster.</summary>
    public static ClusterPlan Join(ClusterPlan plan, string node, out ErrorReply? error)
    {
        error = plan.Find(node) is null
            ? new ErrorReply(ErrorCodes.NodeNotFound, $"No node of the name '{node}' has ever started in this cluster.")
            : null;
        return error is null ? With(plan, node, isIn: true) : plan;
    }

    /// <summary>Removes a node from the cluster. Refused for the last node, and if the vnodes would have fewer
    /// replicas: reduce their number with <see cref="Configure"/> first.</summary>
    public static ClusterPlan Remove(ClusterPlan plan, string node, out ErrorReply? error)
    {
        error = null;
        if (plan.Find(node) is null)
        {
            error = new ErrorReply(ErrorCodes.NodeNotFound, $"The plan has no node of the name '{node}'.");
        }
        else if (!plan.Nodes.Exists(other => other.IsIn && other.Name != node))
        {
            error = new ErrorReply(ErrorCodes.PlanConflict, $"'{node}' is the only node of the cluster.");
        }

        if (error is not null)
        {
            return plan;
        }

        var next = With(plan, node, isIn: false);
        var have = MapOf(plan).Replicas;
        if (MapOf(next).Replicas < have)
        {
            var left = next.Nodes.Count(static other => other.IsIn);
            error = new ErrorReply(
                ErrorCodes.PlanConflict,
                $"Without '{node}' {left} node(s) are left for {have} replicas of each vnode. Let another node join "
                + $"first, or set the number of replicas to {left}.");
        }

        return error is null ? next : plan;
    }

    /// <summary>Drops a removed node and its name. Refused if the plan has changed since the caller has checked that
    /// the node is in no group: it may have joined again.</summary>
    public static ClusterPlan Forget(ClusterPlan plan, int id, int checkedRevision, out ErrorReply? error)
    {
        var isRefused = plan.Revision != checkedRevision && !plan.ForgottenIds.Contains(id);
        error = isRefused ? new ErrorReply(ErrorCodes.PlanConflict, "The plan has just changed. Try again.") : null;
        return isRefused ? plan : plan.Apply(content => content.Forget([id]));
    }

    public static ClusterPlan Configure(ClusterPlan plan, int vnodeCount, int replicaTarget, out ErrorReply? error)
    {
        error = null;
        if (vnodeCount != plan.VNodeCount)
        {
            error = new ErrorReply(
                ErrorCodes.PlanConflict,
                $"The cluster was formed with {plan.VNodeCount} vnodes. This number never changes.");
        }
        else if (replicaTarget is < 1 or > ShardMap.ReplicasMax)
        {
            error = InvalidField.NotWithin("replicas", 1, ShardMap.ReplicasMax);
        }

        var isSame = error is not null || replicaTarget == plan.ReplicaTarget;
        return isSame ? plan : Planned(plan with { ReplicaTarget = replicaTarget });
    }

    /// <inheritdoc cref="PlanContent.ReadMap"/>
    public static ShardMap MapOf(ClusterPlan plan) => plan.ToContent().ReadMap();

    internal static KeeperPlan ForKeeper(ClusterPlan plan) => plan.ToContent().ForKeeper();

    /// <inheritdoc cref="NodeZones.WarningFor"/>
    internal static string ZoneWarningOf(ClusterPlan plan) =>
        plan.ToContent().ReadZones().WarningFor(NodesIn(plan), MapOf(plan).Replicas);

    private static NodeId[] NodesIn(ClusterPlan plan) => plan.ToContent().ListMembers();

    private static ClusterPlan With(ClusterPlan plan, string node, bool isIn) =>
        plan.Apply(content => content.WithMembership(node, isIn));

    private static ClusterPlan Planned(ClusterPlan plan) => plan.Apply(static content => content.PlaceVNodes());
}
