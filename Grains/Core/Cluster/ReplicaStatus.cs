namespace TimeMachine.Core.Cluster;

/// <summary>One member of a group, as its leader sees it. <paramref name="IsHeard"/> means that it currently responds
/// to the leader (<c>RaftCore.IsHeard</c>); it is true for the leader itself. <paramref name="LagEntries"/> is the
/// leader's last log index minus the member's match index.</summary>
public readonly record struct ReplicaStatus(
    ReplicaId Replica, NodeId Node, bool IsVoter, bool IsHeard, long LagEntries);
