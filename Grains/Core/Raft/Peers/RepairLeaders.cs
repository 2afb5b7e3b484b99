namespace TimeMachine.Core.Raft;

/// <summary>Chooses who takes over from a leader whose rows are damaged.</summary>
/// <remarks>Such a leader cannot apply entries or send a snapshot. It only passes its log on, so that an intact replica
/// can lead and repair it. See docs/adr/0052-a-damaged-replica-keeps-voting.md.</remarks>
internal static class RepairLeaders
{
    /// <summary>Returns the peers that may take over now. A learner among them must first become a voter.</summary>
    /// <param name="peers">The leader's peers.</param>
    /// <param name="log">The leader's log.</param>
    /// <param name="heardSince">A peer that has not responded since then is left out.</param>
    public static List<Progress> Of(List<Progress> peers, RaftLog log, MonoMs heardSince)
    {
        // Only the response to a heartbeat shows whether a peer has rows.
        var responding = peers.FindAll(peer => peer.Round > 0 && peer.HeardAt >= heardSince);
        var intact = responding.FindAll(static peer => !peer.LacksRows);
        if (intact.Count == 0)
        {
            return [];
        }

        var servedByLog = intact.FindAll(peer => peer.Next > log.SnapshotIndex);
        var candidates = servedByLog.Count > 0 ? VotersIfAny(servedByLog) : DamagedWithLongerLog(responding, log);
        return candidates.FindAll(peer => peer.Match == log.LastIndex);
    }

    private static List<Progress> VotersIfAny(List<Progress> peers)
    {
        var voters = peers.FindAll(static peer => peer.IsVoter);
        return voters.Count > 0 ? voters : peers;
    }

    /// <summary>If the intact replicas need entries that this log has dropped, another damaged voter may still have
    /// them. Each such handover goes to a log that begins earlier, so the handovers cannot form a cycle.</summary>
    private static List<Progress> DamagedWithLongerLog(List<Progress> peers, RaftLog log) =>
        peers.FindAll(peer => peer.IsVoter && peer.BaseWithoutRows < log.SnapshotIndex);
}
