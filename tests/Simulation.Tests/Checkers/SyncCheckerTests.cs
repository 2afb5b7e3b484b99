using TimeMachine.Simulation.Checkers.Raft;

namespace TimeMachine.Simulation.Tests.Checkers;

/// <summary>The rules that votes and acknowledgements follow their syncs.</summary>
public sealed class SyncCheckerTests
{
    private readonly RaftStage _stage = new();

    [Fact]
    public void An_acknowledgement_before_the_sync_is_found()
    {
        _stage.Append(_stage.B, 1, RaftStage.Fact(1, 10));
        _stage.Raft.BatchSealed(_stage.B.Node, 1);

        _stage.Raft.AppendAckLeft(_stage.B, default, new LogIndex(1));

        _stage.ShouldHaveFound("ack-before-sync");
    }

    [Fact]
    public void A_vote_for_which_the_log_had_no_room_is_not_synced_with_the_next_batch()
    {
        _stage.Vote(_stage.B, 2, 1);
        _stage.Raft.BatchSealed(_stage.B.Node, 1, _ => default(AppendedRecords));
        _stage.Raft.BatchSynced(_stage.B.Node, 1);

        _stage.Raft.VoteGrantLeft(_stage.B, new ReplicaId(1), new Term(2));

        _stage.ShouldHaveFound("vote-before-sync");
    }

    [Fact]
    public void An_acknowledgement_behind_the_sync_is_fine()
    {
        _stage.Append(_stage.B, 1, RaftStage.Fact(1, 10)).Vote(_stage.B, 1, 1).Sync(_stage.B);

        _stage.Raft.AppendAckLeft(_stage.B, new Term(1), new LogIndex(1));

        _stage.ShouldHaveFoundNothing();
    }

    [Fact]
    public void A_vote_before_the_sync_is_found()
    {
        _stage.Vote(_stage.B, 2, 1);

        _stage.Raft.VoteGrantLeft(_stage.B, new ReplicaId(1), new Term(2));

        _stage.ShouldHaveFound("vote-before-sync");
    }
}
