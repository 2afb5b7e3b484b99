namespace TimeMachine.Core.Log;

// Damage is harmless if the replica still has all that Raft requires of it: its term, its vote, and each entry after
// its checkpoint. Its log then begins at the checkpoint, as if recycling had dropped the earlier entries.
//
// The damaged bytes stay on disk until their segment is recycled, so each start proves this again.
internal sealed partial class GroupRecovery
{
    /// <summary>The index of the checkpoint, if one was looked up and found.</summary>
    private LogIndex _coveredThrough;

    private bool TryCover(LogCheckpoints checkpoints)
    {
        if (Replica == ReplicaId.None || FindCheckpoint(checkpoints) is not { } checkpoint)
        {
            return false;
        }

        _coveredThrough = checkpoint.Index;
        if (_isDamaged || _isEndUnknown || !Contains(checkpoint) || !_entries.AreIntactAfter(checkpoint.Index))
        {
            return false;
        }

        // The only voter of a group always votes for itself, and no other leader replaces its entries.
        var isAlone = IsAloneSince(checkpoint, checkpoints);
        if (!isAlone && (_isVoteUnknown || !AreCurrentAfter(checkpoint.Index)))
        {
            return false;
        }

        if (_isVoteUnknown)
        {
            RestoreOwnVote(_entries.Last > checkpoint.Index ? _entries[_entries.Last].Term : checkpoint.Term);
        }

        Facts.BaseIndex = checkpoint.Index;
        Facts.BaseTerm = checkpoint.Term;
        Facts.BaseConfiguration = checkpoint.Configuration;
        _startEpoch = 0;
        return true;
    }

    /// <summary>Uses the log's base if the store has no readable checkpoint.</summary>
    private LogCheckpoint? FindCheckpoint(LogCheckpoints checkpoints)
    {
        if (checkpoints.Find(group, Replica) is { } stored && stored.Index >= Facts.BaseIndex)
        {
            return stored;
        }

        return _hasStart
            ? new LogCheckpoint(Facts.BaseIndex, Facts.BaseTerm, Facts.BaseConfiguration, IsOfLog: true)
            : null;
    }

    /// <summary>Returns whether the log's later entries continue a checkpoint.</summary>
    private bool Contains(in LogCheckpoint checkpoint)
    {
        if (checkpoint.Index > _entries.Last)
        {
            return false;
        }

        // After a snapshot, the log begins after the checkpoint's entry, which it never had.
        if (_hasStart && checkpoint.Index == Facts.BaseIndex)
        {
            return checkpoint.Term == Facts.BaseTerm;
        }

        var found = _entries[checkpoint.Index];
        return found.IsLost ? checkpoint.IsOfLog : found.Term == checkpoint.Term;
    }

    private bool IsAloneSince(in LogCheckpoint checkpoint, LogCheckpoints checkpoints)
    {
        for (var index = checkpoint.Index + 1; index <= _entries.Last; index += 1)
        {
            if (_entries[index].Kind == LogFormat.ConfigurationEntryKind
                && !checkpoints.IsOnlyVoter(Replica, _entries.Read(index).Payload))
            {
                return false;
            }
        }

        return checkpoints.IsOnlyVoter(Replica, checkpoint.Configuration);
    }

    /// <summary>Returns whether no record in a gap can have replaced one of the entries after an index.</summary>
    /// <remarks>The entries after the last gap are current. So is the predecessor of a current entry if no gap lies
    /// between them, or if the same leader has created both (Log Matching, Raft paper 5.3).</remarks>
    private bool AreCurrentAfter(LogIndex after)
    {
        var next = new FoundEntry { GapCount = _gapCount };
        for (var index = _entries.Last; index > after; index -= 1)
        {
            var found = _entries[index];
            if (found.GapCount != next.GapCount && found.Term != next.Term && (index, found.Term) != _statedEnd)
            {
                return false;
            }

            next = found;
        }

        return true;
    }

    private void RestoreOwnVote(Term lastTerm)
    {
        if (Facts.Term < lastTerm)
        {
            Facts.Term = lastTerm;
        }

        Facts.Vote = Replica;
        _hasHardState = true;
        _hardStateEpoch = 0;
    }
}
