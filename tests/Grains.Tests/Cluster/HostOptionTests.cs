using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

public sealed class HostOptionTests
{
    [Fact]
    public void A_host_without_the_secrets_of_a_node_is_told_which_options_are_missing()
    {
        var options = new NodeServiceOptions { Node = new NodeSettings() };

        var refusal = Assert.Throws<ArgumentException>(
            () => new ServiceCollection().AddOrleans(silo => silo.AddTimeMachineNode(options)));

        Assert.Contains("CallToken and at least one of RouteKeys", refusal.Message, StringComparison.Ordinal);
    }
}
