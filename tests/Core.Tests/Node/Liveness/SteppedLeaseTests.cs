using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

public sealed class SteppedLeaseTests
{
    private const int LeaseMs = 10_000;

    [Theory]
    [InlineData(3_600_000)]
    [InlineData(-3_600_000)]
    public void A_lease_lasts_its_length_when_all_clocks_step(long stepMs)
    {
        var pull = new PullWorld(leaseMs: LeaseMs);
        pull.CreateDue();
        Assert.Single(pull.Pull(pull.Front));

        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.Run(LeaseMs - 1_000);
        var shortlyBefore = pull.State();
        pull.World.Run(LeaseMs / 2);

        Assert.Equal((JobState.Claimed, JobState.Retrying), (shortlyBefore, pull.State()));
    }
}
