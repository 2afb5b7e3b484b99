namespace TimeMachine.Core.Cluster;

/// <summary>The kinds of steps that the reconciler takes.</summary>
public enum ReconcileKind : byte
{
    /// <summary>Adds a learner on a node, with a replica id that was never used.</summary>
    AddLearner = 1,

    /// <summary>Promotes a learner that has caught up to voter.</summary>
    Promote = 2,

    /// <summary>Removes a member. Its replica id is never used again.</summary>
    Remove = 3,

    /// <summary>Hands the leadership to a voter.</summary>
    TransferLeadership = 4,
}

/// <summary>One step towards the plan, which the group's leader executes.</summary>
/// <remarks><paramref name="Replica"/> is none for a new learner: the executor creates its id for the disk of
/// <paramref name="Node"/>. The leader refuses the step unless its configuration is still the one at
/// <paramref name="ConfigurationIndex"/>, because a removal that was safe in one configuration may be unsafe in
/// another.</remarks>
public readonly record struct ReconcileStep(
    GroupId Group, ReconcileKind Kind, ReplicaId Replica, NodeId Node, LogIndex ConfigurationIndex);
