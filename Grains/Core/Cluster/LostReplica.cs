namespace TimeMachine.Core.Cluster;

/// <summary>A replica that its node reports as lost, because the disk was wiped or the replica is permanently damaged.
/// It never votes or acknowledges again.</summary>
public readonly record struct LostReplica(GroupId Group, ReplicaId Replica);
