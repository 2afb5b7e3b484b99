using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Tests.Cluster;

/// <summary>A forgotten node never returns to the plan, and its id is never used again.</summary>
public sealed class ForgottenNodeTests
{
    private static readonly ClusterPlan WithB = Add(PlanChange.ConfirmFormed(PlanChange.Begin("a", 8, 1)), "b");
    private static readonly ClusterPlan Removed = PlanChange.Remove(WithB, "b", out _);
    private static readonly ClusterPlan Forgotten = PlanChange.Forget(Removed, 2, Removed.Revision, out _);

    [Fact]
    public void A_new_node_can_take_the_name_but_gets_another_id()
    {
        Assert.Null(Forgotten.Find("b"));
        Assert.Equal(3, Add(Forgotten, "b").Find("b")!.Id);
    }

    [Fact]
    public void A_node_that_has_joined_again_since_the_check_stays()
    {
        var joined = PlanChange.Join(Removed, "b", out _);

        Assert.Same(joined, PlanChange.Forget(joined, 2, Removed.Revision, out var error));
        Assert.Equal(ErrorCodes.PlanConflict, error?.Code);
    }

    [Fact]
    public void A_node_with_an_older_copy_accepts_the_plan_in_which_the_name_has_another_id()
    {
        var reused = Add(Forgotten, "b");

        Assert.True(PlanMerge.Covers(reused, WithB));
        Assert.Null(PlanMerge.FindContested(WithB, reused));
        Assert.Null(PlanMerge.FindContested(reused, WithB));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void A_restored_database_does_not_bring_the_node_back(int laterChanges)
    {
        var reused = Add(Forgotten, "b");
        var restored = WithB with { Revision = WithB.Revision + laterChanges };

        var merged = PlanMerge.Of(restored, reused);

        Assert.Equal([1, 3], merged.Nodes.Select(static node => node.Id));
        Assert.Equal([2], merged.ForgottenIds);
        Assert.True(PlanMerge.Covers(merged, restored) && PlanMerge.Covers(merged, reused));
    }

    private static ClusterPlan Add(ClusterPlan plan, string node) =>
        PlanChange.Register(plan, node, joins: true, FeatureLevel.Newest);
}
