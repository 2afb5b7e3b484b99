using System.Net;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.OrleansClient;

/// <summary>Three real nodes, of which only the last serves REST on its HTTP port.</summary>
public sealed class GatewayCluster : IAsyncLifetime
{
    public const string Key = "the-key-of-the-application";

    /// <summary>It may only read the database "shop".</summary>
    public const string ReaderKey = "the-key-of-a-reader";

    internal ThreeNodes Nodes { get; } = new();

    internal IPEndPoint[] Gateways => [.. Nodes.GatewayPorts.Select(port => new IPEndPoint(IPAddress.Loopback, port))];

    public async ValueTask InitializeAsync() => await Nodes.StartAsync(static name =>
    [
        $"--Api:Enabled={name == "node3"}", "--Api:AllowAnonymous=false", $"--Api:AdminKey={Key}",
        "--Api:Keys:0:Name=reader", $"--Api:Keys:0:Sha256={NewKey.HashOf(ReaderKey)}",
        "--Api:Keys:0:Scopes:0=read:shop",
    ]);

    public ValueTask DisposeAsync() => Nodes.DisposeAsync();
}
