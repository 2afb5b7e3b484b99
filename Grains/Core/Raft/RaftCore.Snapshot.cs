namespace TimeMachine.Core.Raft;

/// <content>Snapshots (paper 7). The engine transfers their bytes.</content>
public sealed partial class RaftCore
{
    /// <summary>Ends a snapshot transfer. If it was <paramref name="delivered"/>, the peer has stored it durably, and
    /// appends continue after its index. Otherwise the peer is probed again when it next responds.</summary>
    public void OnSnapshotSendFinished(ReplicaId peer, LogIndex index, bool delivered)
    {
        if (Find(peer) is not { State: ProgressState.Snapshot } progress)
        {
            return;
        }

        progress.BecomeProbe(delivered ? Lower(index, Log.LastIndex) + 1 : progress.Match + 1);
        if (delivered)
        {
            _mustSend = true;
        }
        else
        {
            progress.PauseProbing();
        }
    }

    /// <summary>Reports a snapshot's index, once its first chunk has been read for a peer.</summary>
    public void OnSnapshotRead(ReplicaId peer, LogIndex index)
    {
        if (Find(peer) is { State: ProgressState.Snapshot } progress)
        {
            progress.OnSnapshotRead(index);
        }
    }

    /// <summary>Returns the index after which active peers still need entries from this leader. If the log drops those
    /// entries during a long snapshot transfer, the peer needs another snapshot at once and never catches up.</summary>
    public LogIndex NeededAfter(MonoMs now) => _peers.NeededAfter(Log.LastIndex, now - _options.ElectionMaxMs);

    /// <summary>Whether <see cref="OnSnapshotInstalled"/> would discard the log. If not, the log on disk must be kept,
    /// because this replica may have acknowledged entries after the snapshot.</summary>
    public bool MustRestartLog(LogIndex index, Term term) =>
        index > CommitIndex && !(Log.Matches(index, term) && index <= PersistedIndex);

    /// <summary>
    /// Reports that a snapshot is durable here and that the state machine is at its index. The log restarts after that
    /// index if <see cref="MustRestartLog"/> is true. Term and configuration are those at the index.
    /// </summary>
    public void OnSnapshotInstalled(LogIndex index, Term term, Configuration configuration)
    {
        if (!IsAheadOfRows(index))
        {
            return;
        }

        if (MustRestartLog(index, term))
        {
            RestartLog(index, term, configuration);
        }

        CommitThrough(index);
        AppliedIndex = index;

        // The host has dropped the entries that it got while the replica lacked rows.
        _handedToApply = LacksRows ? index : Higher(_handedToApply, index);
        LacksRows = false;
        if (Role == RaftRole.Follower && Leader != ReplicaId.None)
        {
            AnswerAppend(Leader, CommitIndex);
        }
    }

    private void RestartLog(LogIndex index, Term term, Configuration configuration)
    {
        // A leader's log has every committed entry, so a snapshot is never ahead of it.
        Invariant.Require(Role != RaftRole.Leader);
        StepDown(_lastNow);
        var lastBefore = Log.LastIndex;
        Log.Restore(index, term, configuration);
        ForgetHanded(index + 1, lastBefore);
        PersistedIndex = index;
        _handedToPersist = index;
    }

    /// <summary>If the log already covers the offered snapshot, acknowledges it without a transfer.</summary>
    private void TakeSnapshotOffer(in RaftMessage message)
    {
        if (Log.Matches(message.Index, message.LogTerm))
        {
            CommitThrough(message.Index);
        }

        if (message.Index <= CommitIndex)
        {
            AnswerAppend(message.From, CommitIndex);
        }
    }
}
