namespace TimeMachine.Core.Log;

/// <summary>A replica id that was ended on this node, and the epoch of its GroupEnd record.</summary>
internal record struct DeadReplica(GroupId Group, ReplicaId Replica, uint Epoch);
