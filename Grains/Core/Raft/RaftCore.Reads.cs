namespace TimeMachine.Core.Raft;

/// <content>Linearizable reads that need neither a log entry nor a clock (ReadIndex, thesis 6.4).</content>
public sealed partial class RaftCore
{
    private readonly List<(ulong Token, long Round, LogIndex ReadIndex)> _waitingReads = [];

    /// <summary>Whether a quorum has not yet answered the latest round of heartbeats.</summary>
    public bool IsRoundOpen =>
        Role == RaftRole.Leader && QuorumOf(long.MaxValue, static peer => peer.Round) < _round;

    /// <summary>Requests a linearizable read. A round of heartbeats that begins after this call confirms it.</summary>
    /// <param name="token">Returned in <see cref="RaftReady.Reads"/>, with the index to wait for.</param>
    public ReadStatus RequestRead(ulong token)
    {
        if (Role != RaftRole.Leader)
        {
            return ReadStatus.NotLeader;
        }

        // Until then, the commit index may be lower than what an earlier leader has committed (paper 8).
        if (!HasCommittedInTerm)
        {
            return ReadStatus.TermNotReady;
        }

        if (_waitingReads.Count >= _options.ReadsMax)
        {
            return ReadStatus.Overloaded;
        }

        _waitingReads.Add((token, _round + 1, CommitIndex));
        ConfirmReads();
        return ReadStatus.Accepted;
    }

    private void ConfirmReads()
    {
        if (_waitingReads.Count == 0)
        {
            return;
        }

        var confirmed = QuorumOf(long.MaxValue, static peer => peer.Round);
        var done = 0;
        while (done < _waitingReads.Count && _waitingReads[done].Round <= confirmed)
        {
            _reads.Add(new ReadResult(_waitingReads[done].Token, _waitingReads[done].ReadIndex, IsConfirmed: true));
            done++;
        }

        _waitingReads.RemoveRange(0, done);
    }

    private void DropReads()
    {
        foreach (var read in _waitingReads)
        {
            _reads.Add(new ReadResult(read.Token, default, IsConfirmed: false));
        }

        _waitingReads.Clear();
    }
}
