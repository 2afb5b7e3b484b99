namespace TimeMachine.Core.Raft;

/// <content>The leader's handling of responses, and the commit rule (paper 5.3, 5.4.2).</content>
public sealed partial class RaftCore
{
    /// <summary>Records a peer's liveness and applied index. Returns null if the sender is not a peer.</summary>
    private Progress? Hear(in RaftMessage message, MonoMs now)
    {
        if (Role != RaftRole.Leader || Find(message.From) is not { } peer)
        {
            return null;
        }

        peer.HeardAt = now;
        if (message.Kind != RaftMessageKind.InstallSnapshotResponse)
        {
            peer.OnApplied(Lower(message.Applied, Log.LastIndex));
        }

        return peer;
    }

    private void TakeAppendResponse(in RaftMessage message, MonoMs now)
    {
        if (Hear(message, now) is not { } peer)
        {
            return;
        }

        if (message.IsRejected)
        {
            TakeRefusal(peer, message);
        }
        else if (message.Index <= Log.LastIndex)
        {
            TakeAcceptance(peer, message.Index);
        }
    }

    private void TakeAcceptance(Progress peer, LogIndex match)
    {
        var isNew = peer.OnAccepted(match);
        var isCaughtUp = peer.State == ProgressState.Snapshot && peer.Match >= Log.SnapshotIndex;
        if (isCaughtUp || (peer.State == ProgressState.Probe && match == peer.Match))
        {
            peer.BecomeReplicate();
        }

        _mustSend = true;
        TryFinishTransfer(peer);
        if (isNew)
        {
            AdvanceCommit();
        }
    }

    /// <summary>Ignores a stale rejection. Any other rejection moves the next index back.</summary>
    private void TakeRefusal(Progress peer, in RaftMessage message)
    {
        var isOld = peer.State == ProgressState.Replicate
            ? message.Index <= peer.Match
            : message.Index != peer.Next - 1;
        if (isOld || peer.State == ProgressState.Snapshot)
        {
            return;
        }

        // This log may have no entry of the follower's term at the hint. The probe then skips further back.
        var meeting = Lower(message.HintIndex, Log.LastWithTermAtMost(message.HintIndex, message.HintTerm));
        var next = Lower(message.Index, meeting + 1);
        var before = peer.Next;
        peer.BecomeProbe(Higher(next, new LogIndex(1)));
        if (peer.Next < before)
        {
            _mustSend = true;
        }
        else
        {
            // The same probe would be rejected again. The response to the next heartbeat resumes probing.
            peer.PauseProbing();
        }
    }

    private void TakeHeartbeatResponse(in RaftMessage message, MonoMs now)
    {
        if (Hear(message, now) is not { } peer)
        {
            return;
        }

        peer.NoteRows(message);
        SendRows(peer, message);
        peer.OnRoundAnswered(Math.Min(message.ReadRound, _round));
        ConfirmReads();
        TryFinishTransfer(peer);
        if (peer.Match < Log.LastIndex || peer.State == ProgressState.Probe)
        {
            Nudge(peer, now);
        }
    }

    /// <summary>Handles a heartbeat response from a lagging peer. If the peer has made no progress since the previous
    /// one, a message may have been lost, so one append is sent to check.</summary>
    private void Nudge(Progress peer, MonoMs now)
    {
        var isMoving = peer.HasAdvanced && peer.State == ProgressState.Replicate;
        peer.HasAdvanced = false;
        _mustSend = true;
        if (isMoving || !peer.IsNudgeDue)
        {
            return;
        }

        peer.IsNudgeDue = false;
        peer.ResumeProbing();
        if (peer.ReadingSince is { } since && now - since >= _options.ElectionMaxMs)
        {
            peer.ReadingSince = null;
        }

        if (IsWindowFull(peer))
        {
            peer.FreeFirst();
        }

        peer.IsNudged = true;
    }

    /// <summary>Only an entry of the current term is committed by counting replicas (paper 5.4.2).</summary>
    private void AdvanceCommit()
    {
        var reached = new LogIndex(QuorumOf(PersistedIndex.Value, static peer => peer.Match.Value));
        if (reached > CommitIndex && Log.TermAt(reached) == Term)
        {
            RepeatProbesAfterTransfer();
            UncommittedBytes -= Log.PayloadBytes(CommitIndex + 1, reached);
            CommitThrough(reached);
        }

        LeaveIfRemoved();
    }

    /// <summary>Tells the old leader that its last entries commit now, so that it releases their claims. A heartbeat
    /// can do so only after that replica has synced, and it may have handed over because its disk is slow.</summary>
    /// <remarks>Each unanswered probe is repeated once. If it is lost, the claims wait for that sync.</remarks>
    private void RepeatProbesAfterTransfer()
    {
        if (FollowsTransfer && CommitIndex + 1 < _firstOfTerm)
        {
            _peers.ForEach(static peer => peer.ResumeProbing());
            _mustSend = true;
        }
    }
}
