using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Clients;

/// <summary>A node on which each operation can succeed. Its plan has a second node, "spare", to be removed.</summary>
public sealed class OperationsNode : IAsyncLifetime
{
    private readonly NodePlace _place = new();
    private RunningNode? _node;

    public string Url => _place.Url;

    internal NodeProbe Probe => _node!.Probe;

    public async ValueTask InitializeAsync()
    {
        var sql = $"--Sql:ConnectionString=Data Source={Path.Combine(_place.Path, "cluster.db")}";
        _node = new RunningNode(_place, sql, "--Webhooks:AllowLoopback=true");
        await _node.WaitForNewestLevelAsync();
        using var sparePlace = new NodePlace("spare");
        await using var spare = new RunningNode(sparePlace, sql, "--Node:JoinsByItself=false");
        await Probe.WaitForAsync("/cluster/nodes", () => false, "\"number\":2");
    }

    public async ValueTask DisposeAsync()
    {
        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
        _place.Dispose();
    }
}
