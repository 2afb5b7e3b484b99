using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Shop;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.OrleansClient;

/// <summary>The applications that cannot use the gateways.</summary>
public sealed class GatewaySettingsTests
{
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(settings: null);

    [Fact]
    public void A_silo_is_refused()
    {
        _builder.UseOrleans(static silo => silo.UseLocalhostClustering());
        _builder.AddGateways();

        AssertRefused("A silo cannot call UseOrleansGateways");
    }

    [Fact]
    public void An_application_without_an_Orleans_client_is_refused()
    {
        _builder.AddGateways();

        AssertRefused("Call UseOrleansClient");
    }

    [Fact]
    public void A_local_node_is_refused()
    {
        _builder.AddOrleansClient("key");
        _builder.AddGateways().UseLocalNode("unused");

        AssertRefused("cannot reach a local node");
    }

    [Fact]
    public void Addresses_for_REST_are_refused()
    {
        _builder.AddOrleansClient("key");
        _builder.AddGateways();
        _builder.Configuration["TimeMachine:Urls"] = "http://node.invalid";

        AssertRefused("have Urls");
    }

    private void AssertRefused(string reason)
    {
        using var host = _builder.Build();

        var refusal = Assert.Throws<InvalidOperationException>(
            () => host.Services.GetRequiredService<IOptions<TimeMachineOptions>>().Value);

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }
}
