using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

#pragma warning disable CS0618 // These tests are written as a host of the first release was.

public sealed class DeprecatedMemberTests
{
    [Fact]
    public void Old_names_of_options_set_their_successors()
    {
        var options = new NodeServiceOptions
        {
            Node = new NodeSettings(),
            Checkpoints = new() { FreshMib = 100 },
            JobStore = new() { InstallMib = 7, FilterBitsPerId = 20, PartRowsMin = 1_000, PartRowsMax = 2_000 },
        };

        Assert.Equal(
            (100, 7, 20),
            (options.Checkpoints.MemoryMib, options.JobStore.SnapshotMib, options.JobStore.FilterBitsPerKey));
    }

    [Fact]
    public void A_node_is_also_registered_under_its_old_interfaces()
    {
        var services = new ServiceCollection();
        var options = new NodeServiceOptions { Node = new(), CallToken = "secret", RouteKeys = [new byte[32]] };

        services.AddOrleans(silo => silo.AddTimeMachineNode(options));

        Assert.Contains(services, service => service.ServiceType == typeof(INodeReadiness));
        Assert.Contains(services, service => service.ServiceType == typeof(INodeHandover));
    }

    [Fact]
    public void A_host_without_the_secrets_of_a_node_is_told_which_options_are_missing()
    {
        var options = new NodeServiceOptions { Node = new NodeSettings() };

        var refusal = Assert.Throws<ArgumentException>(
            () => new ServiceCollection().AddOrleans(silo => silo.AddTimeMachineNode(options)));

        Assert.Contains("CallToken and at least one of RouteKeys", refusal.Message, StringComparison.Ordinal);
    }
}
