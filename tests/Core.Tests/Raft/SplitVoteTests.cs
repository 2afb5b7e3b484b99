using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Raft;

/// <summary>Several replicas time out at the same moment.</summary>
public sealed class SplitVoteTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Survivors_that_time_out_together_elect_a_leader_without_another_timeout(int voterCount)
    {
        var group = new TestGroup(voterCount).Start();
        group.Crash(1);

        for (var id = 2; id <= voterCount; id++)
        {
            group[id].Core.Campaign(group.Now);
        }

        group.Settle();

        Assert.Equal((RaftRole.Leader, new Term(1)), (group[2].Core.Role, group[2].Core.Term));
    }

    [Fact]
    public void A_pre_candidate_does_not_yield_to_a_rival_with_a_shorter_log()
    {
        var group = new TestGroup(3).WithLog(3, 1).WithTerm(2, 1).WithTerm(3, 1).Start();
        group.Crash(1);

        group[2].Core.Campaign(group.Now);
        group[3].Core.Campaign(group.Now);
        group.Settle();

        Assert.Equal(RaftRole.Leader, group[3].Core.Role);
    }

    [Fact]
    public void A_rival_that_cannot_win_does_not_keep_the_others_from_an_election()
    {
        var group = new TestGroup(3).Start();
        group.CutOneWay(from: 2, to: 1);
        group.CutOneWay(from: 3, to: 1);
        for (var id = 1; id <= 3; id++)
        {
            group[id].Core.Campaign(group.Now);
        }

        group.Settle();
        Assert.Null(group.Leader());

        group.Advance(1_000);

        Assert.NotNull(group.Leader());
    }
}
