using TimeMachine.Simulation.Sizes;

namespace TimeMachine.Simulation.Tests.Runner;

/// <summary>The counts behind docs/develop/resources.md, at loads that take a few seconds to simulate.</summary>
[Extended]
public sealed class ClusterSizeTests
{
    [Fact]
    public void An_operation_costs_27_nodes_at_most_twice_the_messages_of_three_and_no_more_syncs()
    {
        var three = LoadCounts.Of(new LoadShape(3, 64, TimersPerNode: 50, LimitedRouteCount: 0), 1_000);
        var many = LoadCounts.Of(new LoadShape(27, 64, TimersPerNode: 50, LimitedRouteCount: 0), 1_000);

        Assert.InRange(many.OperationsPerSecond / three.OperationsPerSecond, 8, 10);
        Assert.InRange(many.Messages / three.Messages, 1, 2);
        Assert.InRange(many.Bytes / three.Bytes, 0.5, 1.5);
        Assert.InRange(many.Syncs / three.Syncs, 0.5, 1.1);
        Assert.InRange(many.Busiest, 1, 2);
    }

    [Fact]
    public void The_permits_of_many_routes_do_not_flood_the_leader_of_the_system_group()
    {
        var counts = LoadCounts.Of(new LoadShape(27, 64, TimersPerNode: 20, LimitedRouteCount: 100), 1_000);

        Assert.InRange(counts.SystemPerSecond, 1_000, 10_000);
    }
}
