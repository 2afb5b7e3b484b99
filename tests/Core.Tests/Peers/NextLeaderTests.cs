using TimeMachine.Core.Peers;

namespace TimeMachine.Core.Tests.Peers;

public sealed class NextLeaderTests
{
    private static readonly Candidate First = new(new ReplicaId(1), Standing.Fit, LagEntries: 0, LeaderCount: 9);
    private static readonly Candidate Second = First with { Replica = new ReplicaId(2) };

    [Fact]
    public void Equal_candidates_share_the_groups() => Assert.Equal([1, 2], Chosen(First, Second));

    [Fact]
    public void The_longer_log_wins_among_equal_nodes() =>
        Assert.Equal([2], Chosen(First with { LagEntries = 1 }, Second));

    [Fact]
    public void A_better_standing_outweighs_a_small_lag_and_few_leaders()
    {
        var behind = Second with { LagEntries = NextLeader.NearEntriesMax, LeaderCount = 0 };

        Assert.Equal([2], Chosen(First with { Standing = Standing.Reluctant }, behind));
    }

    [Fact]
    public void A_large_lag_outweighs_a_better_standing()
    {
        var behind = Second with { LagEntries = NextLeader.NearEntriesMax + 1 };

        Assert.Equal([1], Chosen(First with { Standing = Standing.Full }, behind));
    }

    [Fact]
    public void A_node_that_leads_far_fewer_groups_is_passed_over()
    {
        Assert.Equal([2], Chosen(First with { LeaderCount = 2 }, Second with { LagEntries = 1 }));
        Assert.Equal([1], Chosen(First with { LeaderCount = 3 }, Second with { LagEntries = 1 }));
    }

    [Fact]
    public void An_impaired_leader_finds_no_successor_that_is_reluctant_or_far_behind()
    {
        var reluctant = First with { Standing = Standing.Reluctant };
        var behind = Second with { LagEntries = NextLeader.NearEntriesMax + 1 };

        Assert.Null(NextLeader.Choose(GroupId.System, [reluctant, behind], required: Standing.Fit));
    }

    /// <summary>Returns the replicas that get any of a stopping node's four groups.</summary>
    private static int[] Chosen(params Candidate[] candidates) =>
    [
        .. Enumerable.Range(0, 4)
            .Select(group => NextLeader.Choose(new GroupId(group), candidates, required: Standing.Full))
            .Select(static replica => (int)replica!.Value.Value)
            .Distinct(),
    ];
}
