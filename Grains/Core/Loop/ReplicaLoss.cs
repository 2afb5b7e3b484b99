namespace TimeMachine.Core.Loop;

/// <summary>How a damaged or lost replica is replaced.</summary>
public enum ReplicaRepair
{
    /// <summary>Its log is complete, so it applies all entries again.</summary>
    FromLog = 1,

    /// <summary>It ends, and the group's leader creates a replica with another id.</summary>
    FromPeers = 2,

    /// <summary>It may be the only copy, so it stops and its files stay unchanged.</summary>
    None = 3,

    /// <summary>It keeps its id and its log, and the group's leader sends it new rows.</summary>
    FromSnapshot = 4,
}

/// <summary>A replica that is damaged or lost.</summary>
/// <param name="Group">Its group.</param>
/// <param name="Replica">Its id.</param>
/// <param name="Repair">How it is replaced.</param>
/// <param name="Reason">The proof of the damage, for an operator.</param>
public sealed record ReplicaLoss(GroupId Group, ReplicaId Replica, ReplicaRepair Repair, string Reason);
