using TimeMachine.Chaos.Tests;
using TimeMachine.Client;
using TimeMachine.Core.Primitives;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Tokens;

/// <summary>A real issuer, and a node that accepts its tokens.</summary>
public sealed class IssuerNode : IAsyncDisposable
{
    public const int LongTokenSeconds = 3_600;
    public const int ShortTokenSeconds = 3;

    private readonly NodePlace _place = new();
    private TestIssuer? _issuer;
    private RunningNode? _node;

    public Uri Url => new(_place.Url);

    public int LoginPort { get; } = FreePorts.First();

    /// <summary>An operator's token that outlasts the tests.</summary>
    public string LongToken { get; private set; } = "";

    internal TestIssuer Issuer => _issuer!;

    /// <summary>Each test calls this, because only a test can be skipped if the issuer is not installed.</summary>
    public async Task ResetAsync()
    {
        _issuer ??= await TestIssuer.StartAsync(Repository.Root);
        await _issuer.SetDownAsync(isDown: false);
        await _issuer.SetApiAsync("{}");
        await _issuer.SetTokenErrorAsync(null);
        await _issuer.SetTokenSecondsAsync(LongTokenSeconds);
        LongToken = await _issuer.GetServiceTokenAsync();
        _node ??= new RunningNode(
            _place, ["--Api:AllowAnonymous=false", $"--Api:SignIn:LoginPort={LoginPort}", .. _issuer.NodeArguments]);
        await _node.WaitUntilReadyAsync();
        await WaitForAsync("/metrics", $"timemachine_feature_level {FeatureLevel.Newest.Value}\n");
    }

    public async Task WaitForAsync(string path, string part)
    {
        using var client = new TimeMachineClient(
            new() { Urls = { _place.Url }, ApiKey = LongToken, RetryFor = TimeSpan.FromMinutes(5) });
        var poll = new Poll();
        while (await client.SendAsync(new(HttpMethod.Get, path)) is var response
            && !response.Body.Contains(part, StringComparison.Ordinal))
        {
            await poll.PauseAsync(response.Body);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_issuer?.DisposeAsync() ?? ValueTask.CompletedTask);
        _place.Dispose();
    }
}
