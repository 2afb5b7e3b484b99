using TimeMachine.Core.Routing;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>The client sends each job to the node that leads its vnode.</summary>
public sealed class AimTests
{
    private const int VNodes = 4_093;
    private static readonly JobSpec Job = new() { Route = "hook", Meta = "1", Delay = TimeSpan.FromDays(1) };

    [Theory]
    [InlineData("order-7")]
    [InlineData("a{é😀}b}")]
    [InlineData("}{}{a}")]
    [InlineData("{open")]
    [InlineData(null)]
    public async Task The_client_finds_the_same_vnode_as_a_node(string? id)
    {
        var key = new string('k', 200);
        await using var cluster = await TimeMachineTestServer.StartAsync();
        await cluster.Client.Routes("shop").PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/" });

        var job = await cluster.Client.Jobs("ü", "shop")
            .CreateAsync(Job with { Id = id }, new() { IdempotencyKey = key });

        Assert.Equal(
            ShardMap.VNodeOf("shop", "ü", job.Id, VNodes).Value,
            JobPlacement.VNodeOf(new JobTarget("shop", "ü", "", id), key, VNodes));
    }

    [Theory]
    [InlineData("1:AQ==", "abbb")]
    [InlineData("1:AA==", "abab")]
    [InlineData("0:", "abab")]
    [InlineData("99999:AQ==", "abab")]
    [InlineData("nonsense", "abab")]
    public async Task Jobs_go_to_the_address_that_has_named_their_vnode(string ofSecond, string hosts) =>
        Assert.Equal(hosts, await HostsAsync(Leads(null), Leads(ofSecond), Leads(null)));

    [Fact]
    public async Task A_leader_that_has_failed_is_avoided() =>
        Assert.Equal("aabbb", await HostsAsync(Leads("1:AQ=="), ScriptedNodes.IsDown, Leads(null)));

    [Fact]
    public void A_node_gives_up_only_its_own_vnodes()
    {
        var (leaders, job) = (new Leaders(2, TimeProvider.System), new JobTarget("shop", "c", "", "a"));

        leaders.ReaderOf(1)("1:AQ==");
        leaders.ReaderOf(0)("1:AA==");
        var before = leaders.Of(job, "key");
        leaders.ReaderOf(1)("1:AA==");

        Assert.Equal((1, null), (before, leaders.Of(job, "key")));
    }

    private static async Task<string> HostsAsync(params Func<HttpResponseMessage>[] script)
    {
        using var nodes = new ScriptedNodes(script);
        using var client = nodes.Connect();
        for (var i = 0; i < 4; i++)
        {
            await client.Jobs("c").CreateAsync(Job);
        }

        return string.Concat(nodes.Seen.Select(request => request.Url.Host));
    }

    private static Func<HttpResponseMessage> Leads(string? vnodes) => () =>
    {
        var response = ScriptedNodes.Responds(201, ScriptedNodes.Change)();
        response.Headers.Add(Leaders.Header, vnodes);
        return response;
    };
}
