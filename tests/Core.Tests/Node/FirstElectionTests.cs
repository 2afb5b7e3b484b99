namespace TimeMachine.Core.Tests.Node;

public sealed class FirstElectionTests
{
    [Fact]
    public void The_only_voter_of_a_group_leads_without_waiting_for_an_election_timeout()
    {
        var node = new TestNode(1, NodeWorld.Options);
        node.Create(NodeWorld.VNode(0), replica: 2, NodeWorld.OnlyOn(1, 2));

        for (var now = new MonoMs(1); now.Value < 10; now += 1)
        {
            node.Turn(now);
        }

        Assert.True(node.Leads(NodeWorld.VNode(0)));
    }
}
