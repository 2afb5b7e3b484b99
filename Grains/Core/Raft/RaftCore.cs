namespace TimeMachine.Core.Raft;

/// <summary>
/// One replica of one Raft group. It is pure: the caller passes in messages, ticks, proposals and the time, and
/// executes the output. Written from the paper (Ongaro, Ousterhout 2014) and the thesis (Ongaro 2014): PreVote 9.6,
/// CheckQuorum 6.2, ReadIndex 6.4, transfer 3.10, single-server change 4.1.
/// </summary>
public sealed partial class RaftCore
{
    private readonly RaftOptions _options;
    private SplitMix64 _random;
    private MonoMs _lastNow;

    /// <summary>Starts as a follower with the state that was recovered from disk.</summary>
    /// <param name="options">Must pass <see cref="RaftOptions.Check"/>.</param>
    /// <param name="start">Its hard state may be older than the log, and its commit hint beyond the log's end.</param>
    /// <param name="seed">Randomizes election timeouts. Use a different one for each replica and each start.</param>
    /// <param name="now">The start of the first election timeout.</param>
    /// <exception cref="InvariantViolationException">An option is out of range, or the applied index is beyond the
    /// log's end.</exception>
    public RaftCore(RaftOptions options, in RaftStart start, ulong seed, MonoMs now)
    {
        Invariant.Require(options.Check() is null);
        _options = options;
        _random = new SplitMix64(seed);
        _lastNow = now;
        Group = start.Group;
        Self = start.Self;
        Log = start.Log;
        Term = start.HardState.Term > Log.LastTerm ? start.HardState.Term : Log.LastTerm;
        Vote = start.HardState.Term == Term ? start.HardState.Vote : ReplicaId.None;
        AppliedIndex = Higher(start.Applied, Log.SnapshotIndex);
        Invariant.Require(AppliedIndex <= Log.LastIndex);
        CommitIndex = Higher(Lower(start.HardState.Commit, Log.LastIndex), AppliedIndex);
        PersistedIndex = Log.LastIndex;
        BeginReady(start.HardState);
        ResetElection(now);
        if (Configuration.IsOnlyVoter(Self))
        {
            // No other replica can lead, so there is no leader to wait for.
            _electionAt = now;
        }
    }

    public GroupId Group { get; }

    public ReplicaId Self { get; }

    /// <summary>The current role; initially follower.</summary>
    public RaftRole Role { get; private set; }

    /// <summary>The latest term seen; never falls.</summary>
    public Term Term { get; private set; }

    /// <summary>The candidate that this replica voted for in the current term, if any.</summary>
    public ReplicaId Vote { get; private set; }

    /// <summary>The leader of the term, if known.</summary>
    public ReplicaId Leader { get; private set; }

    /// <summary>Entries up to here are committed; never falls.</summary>
    public LogIndex CommitIndex { get; private set; }

    /// <summary>Entries up to here are durable on this replica's disk and equal to those in the log.</summary>
    public LogIndex PersistedIndex { get; private set; }

    /// <summary>Entries up to here are applied; never falls, never above <see cref="CommitIndex"/>.</summary>
    public LogIndex AppliedIndex { get; private set; }

    /// <summary>The log, including entries that are not durable yet.</summary>
    public RaftLog Log { get; }

    /// <summary>Whether a heartbeat proved that the disk lost entries that this replica had acknowledged. The replica
    /// no longer votes or acknowledges. The host must end it, and its peers create a new one.</summary>
    public bool IsLost { get; private set; }

    /// <summary>The next time at which <see cref="Tick"/> has work to do.</summary>
    public MonoMs NextDeadline => this switch
    {
        { IsLost: true } => MonoMs.Never,
        { Role: RaftRole.Leader } => NextLeaderDeadline,
        _ => _electionAt,
    };

    /// <summary>Handles a message. Tolerates arbitrary input from peers and ignores messages for others.</summary>
    /// <exception cref="InvariantViolationException">The message would truncate committed entries, which means that
    /// some replica broke the protocol. No other message causes an exception.</exception>
    public void Step(in RaftMessage message, MonoMs now)
    {
        if (IsLost || message.To != Self || message.Group != Group || message.From == Self)
        {
            return;
        }

        _lastNow = now;
        if (message.Term < Term)
        {
            AnswerStale(message);
        }
        else if (message.Term == Term || TakeNewerTerm(message, now))
        {
            Dispatch(message, now);
        }
    }

    /// <summary>Handles the timeouts of elections, quorum checks and transfers. Cheap when none is due.</summary>
    public void Tick(MonoMs now)
    {
        if (now < NextDeadline)
        {
            return;
        }

        _lastNow = now;
        if (Role == RaftRole.Leader)
        {
            CheckTransfer(now);
            CheckQuorum(now);
        }
        else
        {
            StartElection(now);
        }
    }

    /// <summary>Reports that the state machine has applied the entries up to this index.</summary>
    /// <exception cref="InvariantViolationException">The entries were never handed out to be applied.</exception>
    public void OnApplied(LogIndex applied)
    {
        Invariant.Require(applied <= _handedToApply);
        AppliedIndex = Higher(AppliedIndex, applied);
        Invariant.Require(AppliedIndex <= CommitIndex);
    }

    /// <summary>Discards the log up to an index, but never beyond the applied and synced entries.</summary>
    public void CompactThrough(LogIndex index) =>
        Log.CompactThrough(Lower(index, Lower(AppliedIndex, PersistedIndex)));

    private void Dispatch(in RaftMessage message, MonoMs now)
    {
        switch (message.Kind)
        {
            case RaftMessageKind.RequestPreVote or RaftMessageKind.RequestVote:
                AnswerVote(message, now);
                break;
            case RaftMessageKind.PreVoteResponse or RaftMessageKind.VoteResponse:
                TakeVote(message, now);
                break;
            case RaftMessageKind.AppendEntries or RaftMessageKind.Heartbeat or RaftMessageKind.InstallSnapshot:
                FollowLeader(message, now);
                break;
            case RaftMessageKind.AppendResponse:
                TakeAppendResponse(message, now);
                break;
            case RaftMessageKind.HeartbeatResponse or RaftMessageKind.RowsWanted:
                TakeHeartbeatResponse(message, now);
                break;
            case RaftMessageKind.InstallSnapshotResponse:
                Hear(message, now);
                break;
            case RaftMessageKind.TimeoutNow:
                TakeTimeoutNow(message, now);
                break;
            default:
                // An unknown kind comes from a newer version or is garbage, and is ignored.
                break;
        }
    }

    private RaftMessage To(ReplicaId peer, RaftMessageKind kind) =>
        new() { Kind = kind, Group = Group, From = Self, To = peer, Term = Term };

    private static LogIndex Lower(LogIndex a, LogIndex b) => a < b ? a : b;

    private static LogIndex Higher(LogIndex a, LogIndex b) => a > b ? a : b;
}
