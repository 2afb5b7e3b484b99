using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

public sealed class KeptRowsTests
{
    [Theory]
    [InlineData(4, true, true, 10, true)]
    [InlineData(1, true, true, 10, false)]
    [InlineData(4, false, true, 10, false)]
    [InlineData(4, true, false, 10, false)]
    [InlineData(4, true, true, 9, false)]
    public void Old_rows_are_needless_once_all_voters_are_committed_responsive_and_on_other_nodes(
        int thirdNode, bool isVoter, bool isHeard, long commitIndex, bool isComplete)
    {
        var leader = new ReplicaReport
        {
            IsLeader = true,
            ConfigurationIndex = 10,
            CommitIndex = commitIndex,
            Members = [new(2, 2, true, true, 0), new(3, 3, true, true, 0), new(9, thirdNode, isVoter, isHeard, 0)],
        };

        Assert.Equal(isComplete, NodeService.IsCompleteWithout(leader, new NodeId(1), replicaCount: 3));
    }
}
