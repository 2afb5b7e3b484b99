namespace TimeMachine.Core.Cluster;

/// <summary>A group's membership and progress, as its leader reported them.</summary>
/// <param name="Group">The system group or a vnode's group.</param>
/// <param name="Leader">The leader's replica; none if no leader reported.</param>
/// <param name="ConfigurationIndex">The log index of the reported configuration.</param>
/// <param name="IsChangeable">Whether the leader would accept a membership change: no change is uncommitted, and an
/// entry of its term is committed.</param>
/// <param name="Replicas">All members: voters and learners.</param>
public sealed record GroupStatus(
    GroupId Group,
    ReplicaId Leader,
    LogIndex ConfigurationIndex,
    bool IsChangeable,
    IReadOnlyList<ReplicaStatus> Replicas)
{
    /// <summary>How many entries the group has committed since it was formed. A new member catches up at once if they
    /// are few.</summary>
    public long EntryCount { get; init; } = long.MaxValue;
}
