using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Raft;

/// <summary>Who takes over from a leader that lacks rows. Its log has only the entry 51.</summary>
public sealed class RepairLeadersTests
{
    private const long Base = 50;
    private const long Last = 51;
    private static readonly MonoMs Now = new(1_000);

    [Fact]
    public void An_intact_voter_takes_over_once_it_has_all_entries()
    {
        Assert.Empty(Successors(APeer(1, Base), APeer(2, Last, kind: MemberKind.Learner)));
        Assert.Equal([1UL], Successors(APeer(1, Last), APeer(2, Last, kind: MemberKind.Learner), APeer(3, Last, 0)));
    }

    [Fact]
    public void An_intact_learner_takes_over_if_no_voter_has_rows() =>
        Assert.Equal([2UL], Successors(APeer(1, Last, 0), APeer(2, Last, kind: MemberKind.Learner)));

    [Fact]
    public void A_longer_log_takes_over_if_this_one_begins_too_late_for_the_intact_voter()
    {
        Assert.Equal([2UL], Successors(APeer(1, 20), APeer(2, Last, 10)));
        Assert.Empty(Successors(APeer(1, 20), APeer(2, Last, Base)));
    }

    [Fact]
    public void Without_intact_rows_the_leader_stays() => Assert.Empty(Successors(APeer(1, Last, 10)));

    [Fact]
    public void A_silent_peer_does_not_take_over()
    {
        var silent = APeer(1, Last);
        silent.HeardAt = Now - 1;

        Assert.Empty(Successors(silent));
    }

    private static Progress APeer(
        ulong id, long match, long? baseWithoutRows = null, MemberKind kind = MemberKind.Voter)
    {
        var peer = new Progress(new Member(new ReplicaId(id), new NodeId((int)id), kind), new LogIndex(1), Now);
        peer.OnAccepted(new LogIndex(match));
        peer.NoteRows(new RaftMessage
        {
            Kind = baseWithoutRows is null ? RaftMessageKind.HeartbeatResponse : RaftMessageKind.RowsWanted,
            Index = new LogIndex(baseWithoutRows ?? 0),
        });
        peer.OnRoundAnswered(1);
        return peer;
    }

    private static List<ulong> Successors(params Progress[] peers)
    {
        var log = new RaftLog(new PayloadArena(), new LogIndex(Base), new Term(1), Configuration.Empty);
        log.Append(new Term(2), EntryKind.Empty, []);
        return RepairLeaders.Of([.. peers], log, Now).ConvertAll(static peer => peer.Replica.Value);
    }
}
