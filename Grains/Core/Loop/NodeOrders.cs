using TimeMachine.Core.Cluster;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Loop;

/// <summary>Carries out the orders of the <see cref="Keeper"/> on a node.</summary>
public static class NodeOrders
{
    /// <summary>Carries out a step for a group that this node leads.</summary>
    /// <returns>False if it was refused, for example because the group has changed since the decision.</returns>
    public static bool Carry(NodeLoop loop, in ReconcileStep step)
    {
        var engine = loop.Core.Engine;
        if (engine.Find(step.Group) is not { } raft || !step.IsSafeFor(NodeReports.Of(raft, loop.Now)))
        {
            return false;
        }

        return step.Kind == ReconcileKind.TransferLeadership
            ? loop.Core.BeginHandover(step.Group, step.Replica, loop.Now)
            : engine.ProposeConfiguration(step.Group, ChangeOf(step), out _) == ProposeStatus.Accepted;
    }

    /// <summary>Ends a replica that has left its group. Its rows are deleted once its end is durable.</summary>
    /// <returns>False if the node does not have the replica, or if the proof does not hold for it.</returns>
    public static bool End(NodeLoop loop, in Leftover leftover)
    {
        if (loop.Core.Engine.Find(leftover.Group) is not { } raft || !leftover.Covers(NodeReports.Of(raft, loop.Now)))
        {
            return false;
        }

        loop.Drop(leftover.Group, leftover.Term);
        return true;
    }

    /// <summary>Returns the system commands that set the first level, and admit and retire nodes.</summary>
    public static List<SystemCommand> CommandsOf(KeeperOrders orders) =>
    [
        .. RaiseOf(orders),
        .. orders.Admissions.ConvertAll(static admission => new AdmitNode
        {
            Name = admission.Node.Name,
            Node = admission.Node.Node,
            Incarnation = admission.Tag,
            SilentMs = admission.SilentMs,
            LevelMax = admission.LevelMax,
        }),
        .. orders.Retirements.ConvertAll(static node => new RetireNode { Name = node.Name }),
    ];

    private static SystemCommand[] RaiseOf(KeeperOrders orders) => orders.FirstLevel is var (level, newestAdmission)
        ? [new RaiseLevel { Level = level, NewestAdmission = newestAdmission }]
        : [];

    private static ConfigurationChange ChangeOf(in ReconcileStep step)
    {
        var kind = step.Kind switch
        {
            ReconcileKind.AddLearner => ConfigurationChangeKind.AddLearner,
            ReconcileKind.Promote => ConfigurationChangeKind.Promote,
            ReconcileKind.Remove => ConfigurationChangeKind.Remove,
            _ => throw new InvariantViolationException($"a step of kind {step.Kind} changes no member"),
        };
        return new ConfigurationChange(kind, step.Replica, step.Node);
    }
}
