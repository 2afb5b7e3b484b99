using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Monitoring;

/// <summary>The names of databases and routes are only for those who have a key.</summary>
[Extended]
public sealed class MetricNamesTests : IDisposable
{
    private const string Key = "a-key-with-all-scopes";
    private const string BehindProxy = "--Api:Proxies:0=127.0.0.1";
    private const string Named = "{db=\"acme\",route=\"pay\\\",roll\"}";
    private readonly NodePlace _place = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _place.Dispose();
    }

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public void Others_can_reach_a_node_that_listens_on_all_addresses(string address) =>
        Assert.True(ProcessHost.IsReachedByOthers(SettingsReader.Read(
            _place.Args($"--Listen:Address={address}", "--Listen:SiloAddress=127.0.0.1"),
            new Dictionary<string, string>())));

    [Theory]
    [InlineData(BehindProxy, true)]
    [InlineData("--Listen:Address=127.0.0.1", false)]
    public async Task A_node_that_others_can_reach_shows_names_only_with_a_key(string setting, bool isHidden)
    {
        await using var node = Start(setting);
        var tenantKey = await CreateRouteAsync(node);

        string[] texts = [await ReadAsync(null), await ReadAsync("a-key-that-is-wrong"), await ReadAsync(tenantKey)];

        foreach (var text in texts)
        {
            Assert.Equal(isHidden, !text.Contains("acme", StringComparison.Ordinal));
            Assert.Equal(isHidden, !text.Contains(",roll", StringComparison.Ordinal));
            Assert.Matches(isHidden ? """\{db="hidden-\w{16}",route="hidden-\w{16}"\} \d""" : "", text);
        }

        foreach (var path in (string[])["/cluster/health", "/readyz", "/sign-in"])
        {
            Assert.DoesNotContain("acme", (await node.Probe.GetAsync(path)).Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_node_without_REST_checks_the_key_too()
    {
        await using (var first = Start(BehindProxy))
        {
            await CreateRouteAsync(first);
        }

        await using var node = Start(BehindProxy, "--Api:Enabled=false");

        await node.Probe.WaitForAsync("/metrics", static () => false, "{db=\"hidden-");
        Assert.Contains("{db=\"acme\"", await ReadAsync(Key), StringComparison.Ordinal);
    }

    private RunningNode Start(params string[] more) =>
        new(_place, ["--Api:AllowAnonymous=false", $"--Api:AdminKey={Key}", .. more]);

    /// <summary>Returns a key that may read the database, but not the cluster.</summary>
    private async Task<string> CreateRouteAsync(RunningNode node)
    {
        await node.WaitForNewestLevelAsync();
        using var tm = new TmShell(new Uri(_place.Url)) { Variables = { ["TIME_MACHINE_KEY"] = Key } };
        await tm.OutputAsync("route set acme 'pay\",roll' --pull");
        await tm.OutputAsync("job create acme jobs --route 'pay\",roll' --in 0s");
        await node.Probe.WaitForAsync("/metrics", static () => false, "timemachine_route_due_jobs{db=");
        Assert.Contains(Named, await ReadAsync(Key), StringComparison.Ordinal);
        return (string)JsonNode.Parse(await tm.OutputAsync("key create tenant --scope read:acme -o json"))!["key"]!;
    }

    private async Task<string> ReadAsync(string? key)
    {
        _http.DefaultRequestHeaders.Authorization = key is null ? null : new AuthenticationHeaderValue("Bearer", key);
        return await _http.GetStringAsync(new Uri(_place.Url + "/metrics"), TestContext.Current.CancellationToken);
    }
}
