using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>A new cluster of three real nodes in this process.</summary>
internal sealed class ThreeNodes : IAsyncDisposable
{
    private readonly NodePlace[] _places = [new("node1"), new("node2"), new("node3")];

    public List<RunningNode> Nodes { get; } = [];

    public IEnumerable<int> GatewayPorts => _places.Select(static place => place.Ports[1]);

    /// <summary>The cluster's database, unless the settings name another one.</summary>
    public string SqliteFile => Path.Combine(_places[0].Path, "cluster.db");

    /// <summary>Starts all nodes at once, each with the settings for its name, and waits until they are ready.
    /// </summary>
    public Task StartAsync(Func<string, string[]> settingsOf)
    {
        string[] common = ["--Node:ExpectedNodes=3", $"--Sql:ConnectionString=Data Source={SqliteFile}"];
        Nodes.AddRange(_places.Select(place => new RunningNode(place, [.. common, .. settingsOf(place.Name)])));
        return Task.WhenAll(Nodes.Select(static node => node.WaitForNewestLevelAsync()));
    }

    public Task WaitForAllAsync(string path, string part) =>
        Task.WhenAll(Nodes.Select(node => node.Probe.WaitForAsync(path, static () => false, part)));

    /// <summary>Creates a job at an address, and reads it from each node.</summary>
    public async Task AssertStoresJobAsync(string url)
    {
        using var client = new TimeMachineClient(new() { Urls = { url }, RetryFor = TimeSpan.FromMinutes(5) });
        await client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        await client.Jobs("orders").CreateAsync(
            new JobSpec { Id = "order-42", Route = "work", Delay = TimeSpan.FromDays(1), Meta = "42" });
        await WaitForAllAsync("/job/default/orders/order-42", "\"meta\":42");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(static node => node.DisposeAsync().AsTask()));
        Array.ForEach(_places, static place => place.Dispose());
    }
}
