using System.Net;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Health;

namespace TimeMachine.Grains.Tests.Cluster;

/// <summary>A layout has one letter for each node: its zone, or a hyphen for none.</summary>
public sealed class SharedMachineTests
{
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

        var warning = SharedMachines.WarningFor(PlanOf(layout), running);

        Assert.Equal(subject, warning.Split(" share ")[0]);
    }

    private static ClusterPlan PlanOf(string layout)
    {
        var plan = PlanChange.Begin("n0", vnodeCount: 8, replicaTarget: 3);
        foreach (var (i, zone) in layout.Index())
        {
            plan = PlanChange.Register(plan, $"n{i}", joins: true, FeatureLevel.Newest, $"{zone}".Trim('-'));
        }

        return plan;
    }
}
