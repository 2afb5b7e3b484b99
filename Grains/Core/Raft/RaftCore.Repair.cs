namespace TimeMachine.Core.Raft;

/// <content>A replica whose rows are damaged. See docs/adr/0052-a-damaged-replica-keeps-voting.md.</content>
public sealed partial class RaftCore
{
    private int _candidateIndex;

    /// <summary>Whether the replica waits for a snapshot in place of damaged rows. It votes and acknowledges entries.
    /// It leads only to pass its entries on, and then accepts no command.</summary>
    public bool LacksRows { get; private set; }

    /// <summary>Whether this replica leads, and no member has rows.</summary>
    public bool IsBeyondRepair =>
        LacksRows && Role == RaftRole.Leader && _peers.TrueForAll(static peer => peer.LacksRows);

    /// <summary>Reports that the state machine is gone. The log must be intact.</summary>
    public void LoseRows() => LacksRows = true;

    /// <summary>Returns whether a snapshot can replace the rows. The applied index never falls.</summary>
    public bool IsAheadOfRows(LogIndex snapshot) => LacksRows ? snapshot >= AppliedIndex : snapshot > AppliedIndex;

    /// <summary>Appends go on beside the snapshot, because the peer may be needed for a majority.</summary>
    private void SendRows(Progress peer, in RaftMessage response)
    {
        var need = new SnapshotNeed(peer.Replica);
        if (peer.LacksRows && !LacksRows && AppliedIndex >= response.Applied && !_snapshotNeeds.Contains(need))
        {
            _snapshotNeeds.Add(need);
        }
    }

    /// <summary>The candidates take turns, because one of them may be unable to campaign.</summary>
    private void PassLeadership(MonoMs now)
    {
        var candidates = RepairLeaders.Of(_peers, Log, now - _options.ElectionMinMs);
        if (TransferTarget != ReplicaId.None || candidates.Count == 0)
        {
            return;
        }

        _candidateIndex = (_candidateIndex + 1) % candidates.Count;
        var candidate = candidates[_candidateIndex];
        if (candidate.IsVoter)
        {
            TransferLeadership(candidate.Replica, now);
        }
        else if (Configuration.TryGet(candidate.Replica, out var learner))
        {
            ProposeConfiguration(new(ConfigurationChangeKind.Promote, learner.Replica, learner.Node), out _);
        }
    }
}
