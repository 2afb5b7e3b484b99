using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>What the answers about the cluster are, and those for probes.</summary>
public sealed class ClusterTests : IAsyncLifetime
{
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ApiHost.StartAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task The_cluster_is_shown_with_nodes_vnodes_and_leaders()
    {
        var cluster = (await _host.SendAsync("GET", "/cluster")).Json;
        var nodes = (await _host.SendAsync("GET", "/cluster/nodes")).Json;

        Assert.Equal((64, 2, "node1"), (
            (int)cluster["vnode_count"]!, (int)cluster["replica_target"]!, (string?)cluster["system_leader"]));
        Assert.Equal(
            """[{"number":0,"leader":"node1","replicas":[{"node":"node1","voter":true,"lag_entries":0}]}]""",
            cluster["vnodes"]!.ToJsonString());
        Assert.Equal(cluster["nodes"]!.ToJsonString(), nodes["nodes"]!.ToJsonString());
        var expected = JsonNode.Parse("""
            {"node_id":"node1","number":1,"address":"127.0.0.1:11111","rest_address":null,"alive":true,"planned":true,
             "ready":true,"leaders":0,"replicas":0,"storage_full":false,"disks":[]}
            """);
        Assert.True(JsonNode.DeepEquals(expected, nodes["nodes"]![0]), nodes.ToJsonString());
    }

    [Fact]
    public async Task The_cluster_is_configured_and_nodes_join_and_leave()
    {
        var configured = await _host.SendAsync("POST", "/cluster/configure", """{"vnodes":64,"replicas":1}""");
        var joined = await _host.SendAsync(
            "POST", "/cluster/join", """{"node_id":"node3","raft_address":"127.0.0.1:1"}""");
        var removed = await _host.SendAsync("POST", "/cluster/remove", """{"node_id":"node1"}""");
        var cluster = (await _host.SendAsync("GET", "/cluster")).Json;

        Assert.Equal(["""{"status":"ok"}""", """{"status":"ok"}""", """{"status":"ok"}"""],
            [configured.Text, joined.Text, removed.Text]);
        Assert.Equal(1, (int)cluster["replica_target"]!);
        Assert.Equal([false, true, true], cluster["nodes"]!.AsArray().Select(node => (bool)node!["planned"]!));
    }

    [Fact]
    public async Task The_health_of_a_red_cluster_needs_no_key()
    {
        await using var host = await ApiHost.StartAsync(Keys.Options());

        var health = await host.SendAsync("GET", "/cluster/health");

        Assert.Equal(401, (await host.SendAsync("GET", "/cluster/nodes/node1/may-stop")).Status);
        Assert.Equal(200, health.Status);
        var expected = JsonNode.Parse("""
            {"status":"red","leaderless_vnodes":[7],"under_replicated_vnodes":[8,9],"down_nodes":["node2"],
             "problems":[{"code":"vnodes_leaderless","status":"red","message":"1 of 64 vnodes have no leader."}]}
            """);
        Assert.True(JsonNode.DeepEquals(expected, health.Json), health.Text);
    }

    [Fact]
    public async Task A_drain_always_has_an_end()
    {
        const string path = "/cluster/nodes/node2/drain";

        await _host.SendAsync("POST", path);
        await _host.SendAsync("POST", path, """{"for_ms":5000}""");
        var tooLong = await _host.SendAsync("POST", path, """{"for_ms":86400001}""");
        await _host.SendAsync("DELETE", path);

        Assert.Equal((400, "E001"), (tooLong.Status, tooLong.Code));
        Assert.Equal([600, 5, 0], _host.Cluster.Plan.Drains.Select(drain => drain.Duration.TotalSeconds));
    }

    [Fact]
    public async Task A_process_lives_whatever_the_cluster_does_and_is_ready_when_it_answers()
    {
        var ready = await _host.SendAsync("GET", "/readyz");
        _host.Cluster.Plan.SystemLeader = null;
        _host.Clock.Advance(TimeSpan.FromSeconds(1));
        var leaderless = await _host.SendAsync("GET", "/readyz");
        _host.Grains.Fault = new TimeoutException();
        _host.Clock.Advance(TimeSpan.FromSeconds(1));
        var away = await _host.SendAsync("GET", "/health");
        var live = await _host.SendAsync("GET", "/livez");

        Assert.Equal((200, "ok"), (ready.Status, (string?)ready.Json["status"]));
        Assert.Equal((503, "E018"), (leaderless.Status, leaderless.Code));
        Assert.Equal("the system group has no leader", (string?)leaderless.Json["details"]!["reason"]);
        Assert.Equal((503, "1"), (away.Status, away.Headers["Retry-After"]));
        Assert.Equal("the cluster does not respond (TimeoutException)", (string?)away.Json["details"]!["reason"]);
        Assert.Equal(200, live.Status);
    }

    [Fact]
    public async Task A_condition_that_an_older_node_would_ignore_is_refused_until_the_level_has_risen()
    {
        const string Path = ApiHost.Collection + "?if_schedules_idle=true";
        const string Job = """{"id":"a","route":"hook","delay_ms":60000,"meta":1}""";
        _host.Cluster.Plan.Level = 6;

        var refused = await _host.SendAsync("POST", Path, Job);
        _host.Cluster.Plan.Level = 7;
        _host.Clock.Advance(TimeSpan.FromSeconds(5));
        var created = await _host.SendAsync("POST", Path, Job);

        Assert.Equal((ErrorCodes.InvalidRequest, 201), ((string?)refused.Json["code"], created.Status));
    }

    [Fact]
    public async Task Probes_ask_the_cluster_no_more_than_twice_a_second()
    {
        for (var i = 0; i < 5; i++)
        {
            await _host.SendAsync("GET", "/readyz");
        }

        Assert.Equal(1, _host.Grains.CountOf(nameof(IClusterGrain.DescribeAsync)));
        _host.Clock.Advance(TimeSpan.FromMilliseconds(501));
        await _host.SendAsync("GET", "/readyz");
        Assert.Equal(2, _host.Grains.CountOf(nameof(IClusterGrain.DescribeAsync)));
    }

    [Fact]
    public async Task A_node_says_itself_whether_it_is_ready()
    {
        await using var node = await ApiHost.StartAsync(addMore: services => services.AddSingleton<IReadiness, Late>());

        var ready = await node.SendAsync("GET", "/readyz");

        Assert.Equal((503, "vnode 7 is late"), (ready.Status, (string?)ready.Json["details"]!["reason"]));
        Assert.Equal(0, node.Grains.CountOf(nameof(IClusterGrain.DescribeAsync)));
    }

    private sealed class Late : IReadiness
    {
        public ValueTask<ReadinessReport> CheckAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new ReadinessReport(false, "vnode 7 is late"));
    }
}
