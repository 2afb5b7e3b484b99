namespace TimeMachine.Core.Raft;

public sealed partial class RaftCore
{
    private const int QueuedMessagesMax = 32;
    private readonly List<ReadResult> _reads = [];
    private readonly List<EntryRead> _entryReads = [];
    private readonly List<SnapshotNeed> _snapshotNeeds = [];
    private List<RaftMessage> _messages = [];
    private List<RaftMessage> _afterPersist = [];
    private Term _handedTerm;
    private ReplicaId _handedVote;
    private Term _persistedTerm;
    private LogIndex _handedToPersist;
    private LogIndex _handedToApply;
    private LogIndex _replacedFrom;
    private long _generation;
    private bool _roleChanged = true;
    private bool _mustSend;

    /// <summary>Whether <see cref="TakeReady"/> has any output.</summary>
    public bool HasReady =>
        _messages.Count > 0 || _afterPersist.Count > 0 || _reads.Count > 0 || _entryReads.Count > 0
        || _snapshotNeeds.Count > 0 || _roleChanged || _mustSend || HasWrites || _handedToApply < Applicable;

    public bool HasWrites => HasNewHardState || _handedToPersist < Log.LastIndex;

    /// <summary>The last index that was handed out for writing and has not been replaced since.</summary>
    public LogIndex HandedToPersist => _handedToPersist;

    private bool HasNewHardState => Term != _handedTerm || Vote != _handedVote;

    /// <summary>An entry is applied only after the local sync, because a restart must find it in the log.</summary>
    private LogIndex Applicable => Lower(CommitIndex, PersistedIndex);

    /// <summary>Clears <paramref name="ready"/> and moves all output since the last call into it. This object keeps no
    /// reference to it.</summary>
    public void TakeReady(RaftReady ready)
    {
        ready.Clear();
        if (_mustSend)
        {
            _mustSend = false;
            SendAppends();
        }

        HandOutHardState(ready);
        ready.Generation = _generation;
        ready.PersistFirst = _handedToPersist + 1;
        ready.PersistLast = Log.LastIndex;
        _handedToPersist = Log.LastIndex;
        ready.ApplyFirst = _handedToApply + 1;
        ready.ApplyLast = Higher(Applicable, _handedToApply);
        _handedToApply = ready.ApplyLast;
        ready.RoleChanged = _roleChanged;
        _roleChanged = false;
        ready.IsLost = IsLost;
        if (IsLost)
        {
            _messages.Clear();
            _afterPersist.Clear();
        }

        // Messages are large, so their lists are exchanged for the empty ones instead of being copied.
        (ready.Messages, _messages) = (_messages, ready.Messages);
        (ready.MessagesAfterPersist, _afterPersist) = (_afterPersist, ready.MessagesAfterPersist);
        _reads.MoveTo(ready.Reads);
        _entryReads.MoveTo(ready.EntryReads);
        _snapshotNeeds.MoveTo(ready.SnapshotNeeds);
    }

    /// <summary>Drops all but the newest messages, as a network may. Call it while the Ready cannot be taken: otherwise
    /// heartbeats and their responses pile up without a limit, and later leave at once.</summary>
    public void DropOldMessages()
    {
        _messages.RemoveRange(0, Math.Max(0, _messages.Count - QueuedMessagesMax));
        _afterPersist.RemoveRange(0, Math.Max(0, _afterPersist.Count - QueuedMessagesMax));
    }

    /// <summary>Reports that the writes of an earlier Ready, and of all before it, are durable.</summary>
    /// <param name="lastIndex">The last entry that was written.</param>
    /// <param name="lastTerm">Its term. The entry does not count if the log now has another term there.</param>
    /// <param name="hardStateTerm">The term in the hard state of that Ready.</param>
    /// <param name="hardStateVote">The vote in the hard state of that Ready.</param>
    /// <param name="generation">The <see cref="RaftReady.Generation"/> of that Ready.</param>
    public void OnPersisted(
        LogIndex lastIndex, Term lastTerm, Term hardStateTerm, ReplicaId hardStateVote, long generation)
    {
        Invariant.Require(hardStateTerm <= Term);
        if (hardStateTerm > _persistedTerm)
        {
            _persistedTerm = hardStateTerm;
        }

        if (IsStillInLog(lastIndex, lastTerm, generation) && lastIndex > PersistedIndex)
        {
            PersistedIndex = lastIndex;
            Invariant.Require(PersistedIndex <= Log.LastIndex);
            if (Role == RaftRole.Leader)
            {
                AdvanceCommit();
            }
        }

        if (Role == RaftRole.Candidate && hardStateTerm == Term && hardStateVote == Self)
        {
            CountVote(Self, isGranted: true, _lastNow);
        }
    }

    /// <summary>
    /// Whether a synced write contains the entries that the log has now. Index and term do not prove it: an entry can
    /// be dropped by a truncation or a snapshot and then be appended again, and only the later write stores it. So a
    /// write that was handed out before a drop counts only below the dropped entries.
    /// </summary>
    private bool IsStillInLog(LogIndex index, Term term, long generation) =>
        index <= _handedToPersist
        && Log.Matches(index, term)
        && (generation == _generation || index < _replacedFrom);

    private void BeginReady(HardState written)
    {
        _handedTerm = written.Term;
        _handedVote = written.Vote;
        _persistedTerm = written.Term;
        _handedToPersist = PersistedIndex;
        _handedToApply = AppliedIndex;
    }

    private void ForgetHanded(LogIndex from, LogIndex lastBefore)
    {
        var isWriteUnderWay = PersistedIndex < lastBefore;
        _replacedFrom = isWriteUnderWay && _replacedFrom.Value > 0 ? Lower(_replacedFrom, from) : from;
        _generation++;
        PersistedIndex = Lower(PersistedIndex, from - 1);
        _handedToPersist = Lower(_handedToPersist, from - 1);
    }

    /// <summary>The stored commit index is limited to synced entries. Otherwise it could, after a crash, cover old
    /// entries that were about to be overwritten.</summary>
    private void HandOutHardState(RaftReady ready)
    {
        ready.MustPersistHardState = HasNewHardState;
        ready.HardState = new HardState(Term, Vote, Applicable);
        _handedTerm = Term;
        _handedVote = Vote;
    }
}
