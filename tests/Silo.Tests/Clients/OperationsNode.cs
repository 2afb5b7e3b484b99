using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Clients;

/// <summary>A node on which each operation can succeed. Its plan has a second node, "spare", to be drained and
/// removed, and a stopped one for each client to forget.</summary>
public sealed class OperationsNode : IAsyncLifetime
{
    private readonly NodePlace _place = new();
    private readonly NodePlace _sparePlace = new("spare");
    private RunningNode? _node;
    private RunningNode? _spare;

    public string Url => _place.Url;

    internal NodeProbe Probe => _node!.Probe;

    public async ValueTask InitializeAsync()
    {
        var sql = $"--Sql:ConnectionString=Data Source={Path.Combine(_place.Path, "cluster.db")}";
        _node = new RunningNode(_place, sql, "--Webhooks:AllowLoopback=true");
        await _node.WaitForNewestLevelAsync();
        await StartAndStopAsync("gone-python", sql);
        await StartAndStopAsync("gone-typescript", sql);
        _spare = new RunningNode(_sparePlace, sql, "--Node:JoinsByItself=false");
        await Probe.WaitForAsync("/cluster/nodes", () => false, "\"alive\":true,\"planned\":false");
    }

    public async ValueTask DisposeAsync()
    {
        await (_spare?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
        _sparePlace.Dispose();
        _place.Dispose();
    }

    private async Task StartAndStopAsync(string name, string sql)
    {
        using var place = new NodePlace(name);
        await using var node = new RunningNode(place, sql, "--Node:JoinsByItself=false");
        await Probe.WaitForAsync("/cluster/nodes", () => false, name);
    }
}
