using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Raft;

/// <content>The follower's side of log replication (paper 5.3).</content>
public sealed partial class RaftCore
{
    private void FollowLeader(in RaftMessage message, MonoMs now)
    {
        // A term has at most one leader, so a second sender that claims to lead is ignored.
        if (Role == RaftRole.Leader || (Leader != ReplicaId.None && Leader != message.From))
        {
            return;
        }

        if (Role != RaftRole.Follower || Leader == ReplicaId.None)
        {
            SetRole(RaftRole.Follower, message.From);
        }

        _heardLeaderAt = now;
        ResetElection(now);
        switch (message.Kind)
        {
            case RaftMessageKind.AppendEntries:
                TakeAppend(message);
                break;
            case RaftMessageKind.Heartbeat:
                TakeHeartbeat(message);
                break;
            default:
                TakeSnapshotOffer(message);
                break;
        }
    }

    private void TakeHeartbeat(in RaftMessage message)
    {
        if (message.Index > Log.LastIndex)
        {
            BecomeLost();
            return;
        }

        CommitThrough(Lower(message.Commit, Log.LastIndex));
        var into = _persistedTerm < Term ? _afterPersist : _messages;
        into.Add(To(message.From, LacksRows ? RaftMessageKind.RowsWanted : RaftMessageKind.HeartbeatResponse) with
        {
            Index = LacksRows ? Log.SnapshotIndex : default,
            ReadRound = message.ReadRound,
            Applied = AppliedIndex,
        });
    }

    // Raft assumes that a synced entry is never lost. A disk can break this assumption, and the shorter log may look
    // intact after a restart, even to ReplicaRecovery. Without this check:
    //
    // 1. Leader A commits entries 7 to 11 with the acknowledgement of B, while C is disconnected.
    // 2. B restarts, and its log ends at 6. A never sends 7 to 11 again, because a match index never falls.
    // 3. A fails. B and C elect one of themselves, and the new leader overwrites the committed entries.
    //
    // So each heartbeat carries the follower's match index. A delayed heartbeat can only carry a lower one, so an
    // index beyond the end of the log proves a loss, whether the entries were committed or not. The replica then stops
    // voting and acknowledging, and is replaced under a new id. The check needs a heartbeat from the leader that
    // received the acknowledgement: it cannot help if that leader fails first. Tests: LostTailTests.
    private void BecomeLost()
    {
        IsLost = true;
        _roleChanged = true;
    }

    private void TakeAppend(in RaftMessage message)
    {
        if (!RaftMessageCodec.HasValidEntries(message))
        {
            return;
        }

        if (message.Index < Log.SnapshotIndex)
        {
            AnswerAppend(message.From, CommitIndex);
        }
        else if (!Log.Matches(message.Index, message.LogTerm))
        {
            RefuseAppend(message);
        }
        else
        {
            AppendNew(message);
            var covered = message.Index + message.EntryCount;
            CommitThrough(Lower(message.Commit, covered));
            AnswerAppend(message.From, Higher(covered, CommitIndex));
        }
    }

    /// <summary>Skips entries that the log already has: a delayed append must not truncate later ones.</summary>
    private void AppendNew(in RaftMessage message)
    {
        var reader = new ByteReader(message.EntriesBytes.Span);
        for (var i = 1; i <= message.EntryCount; i++)
        {
            var isWhole = RaftMessageCodec.TryReadEntry(ref reader, out var term, out var kind, out var payload);
            Invariant.Require(isWhole);
            var index = message.Index + i;
            if (Log.Matches(index, term))
            {
                continue;
            }

            if (index <= Log.LastIndex)
            {
                TruncateFrom(index);
            }

            Log.Append(term, kind, payload);
        }
    }

    private void TruncateFrom(LogIndex index)
    {
        Invariant.Require(index > CommitIndex);
        var lastBefore = Log.LastIndex;
        Log.TruncateFrom(index);
        ForgetHanded(index, lastBefore);
    }

    /// <summary>Acknowledges up to <paramref name="match"/> after the sync. Consecutive responses are merged.</summary>
    private void AnswerAppend(ReplicaId leader, LogIndex match)
    {
        var answer = To(leader, RaftMessageKind.AppendResponse) with { Index = match, Applied = AppliedIndex };
        var last = _afterPersist.Count - 1;
        if (last >= 0 && _afterPersist[last] is { Kind: RaftMessageKind.AppendResponse } before
            && before.To == leader && before.Term == Term)
        {
            _afterPersist[last] = answer with { Index = Higher(match, before.Index) };
        }
        else
        {
            _afterPersist.Add(answer);
        }
    }

    /// <summary>Rejects with a hint where the logs may match. The hint skips all entries of later terms.</summary>
    private void RefuseAppend(in RaftMessage message)
    {
        var hint = Log.LastWithTermAtMost(message.Index, message.LogTerm);
        _messages.Add(To(message.From, RaftMessageKind.AppendResponse) with
        {
            Index = message.Index,
            IsRejected = true,
            HintIndex = hint,
            HintTerm = Log.TermAt(hint),
            Applied = AppliedIndex,
        });
    }

    private void CommitThrough(LogIndex index)
    {
        if (index > CommitIndex)
        {
            Invariant.Require(index <= Log.LastIndex);
            CommitIndex = index;
        }
    }
}
