namespace TimeMachine.Core.Raft;

/// <summary>Chooses the successor of a leader that lacks rows.</summary>
internal static class RepairLeaders
{
    /// <summary>Returns the peers that may take over now. A learner among them must first become a voter.</summary>
    /// <param name="peers">The leader's peers.</param>
    /// <param name="log">The leader's log.</param>
    /// <param name="heardSince">A peer that has not responded since then is left out.</param>
    public static List<Progress> Of(List<Progress> peers, RaftLog log, MonoMs heardSince)
    {
        // Only the response to a heartbeat shows whether a peer has rows.
        var present = peers.FindAll(peer => peer.Round > 0 && peer.HeardAt >= heardSince);
        var intact = present.FindAll(static peer => !peer.LacksRows);
        var reachable = intact.FindAll(peer => peer.Next > log.SnapshotIndex);
        if (reachable.Count > 0)
        {
            var hasVoter = reachable.Exists(static peer => peer.IsVoter);
            return reachable.FindAll(peer => peer.IsVoter == hasVoter && peer.Match == log.LastIndex);
        }

        // This log begins too late for the intact replicas. Each handover goes to a longer log, so they cannot cycle.
        var longer = present.FindAll(peer => peer.IsVoter && peer.BaseWithoutRows < log.SnapshotIndex);
        return intact.Count == 0 ? [] : longer.FindAll(peer => peer.Match == log.LastIndex);
    }
}
