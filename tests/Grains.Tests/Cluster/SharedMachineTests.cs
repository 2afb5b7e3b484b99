using System.Net;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Health;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Tests.Cluster;

/// <summary>A layout has one letter for each node: its zone, or a hyphen for none.</summary>
public sealed class SharedMachineTests
{
    [Theory]
    [InlineData("abbcc", 3, false)]
    [InlineData("aabbbc", 5, false)]
    [InlineData("aabbcc", 3, true)]
    [InlineData("abbccd", 3, true)]
    [InlineData("abbcc", 1, true)]
    [InlineData("abbb", 3, true)]
    [InlineData("abc-", 3, true)]
    public void The_first_node_may_leave_unless_a_zone_would_gain_a_majority(string layout, int replicas, bool mayLeave)
    {
        var next = PlanChange.Remove(PlanOf(layout, replicas), "n0", out var error);

        Assert.Equal(mayLeave ? null : ErrorCodes.PlanConflict, error?.Code);
        Assert.Equal(!mayLeave, next.Nodes[0].IsIn);
    }

    [Theory]
    [InlineData("----", "192.0.2.", "1223", "The nodes n1, n2")]
    [InlineData("abcd", "192.0.2.", "1223", "The nodes n1, n2")]
    [InlineData("abbc", "192.0.2.", "1223", "")]
    [InlineData("----", "192.0.2.", "1234", "")]
    [InlineData("----", "192.0.2.", "1111", "")]
    [InlineData("----", "127.0.0.", "1223", "")]
    public void Nodes_that_share_one_of_several_machines_need_a_common_zone(
        string layout, string network, string hosts, string subject)
    {
        var running = hosts.Select((host, i) => ($"n{i}", IPAddress.Parse(network + host)));

        var warning = SharedMachines.WarningFor(PlanOf(layout, replicas: 3), running);

        Assert.Equal(subject, warning.Split(" share ")[0]);
    }

    private static ClusterPlan PlanOf(string layout, int replicas)
    {
        var plan = PlanChange.Begin("n0", vnodeCount: 8, replicas);
        foreach (var (i, zone) in layout.Index())
        {
            plan = PlanChange.Register(plan, $"n{i}", joins: true, FeatureLevel.Newest, $"{zone}".Trim('-'));
        }

        return plan;
    }
}
