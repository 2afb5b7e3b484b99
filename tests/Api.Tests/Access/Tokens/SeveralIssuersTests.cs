using System.Net;
using System.Net.Sockets;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Access.Tokens;

/// <summary>The issuers "people" and "pods". Each uses that word as its name, key id, audience and group.</summary>
public sealed class SeveralIssuersTests : IDisposable
{
    private const string People = "people";
    private const string Pods = "pods";
    private readonly KeyFile _people = new(People);
    private readonly KeyFile _pods = new(Pods);
    private readonly ApiOptions _options = Keys.Options();

    public SeveralIssuersTests()
    {
        _options.Issuers.Add(new SignInOptions { Name = Pods });
        Describe(_options.SignIn, People, _people);
        Describe(_options.Issuers[0], Pods, _pods);
    }

    public void Dispose()
    {
        _people.Dispose();
        _pods.Dispose();
    }

    [Theory]
    [InlineData(People, Pods)]
    [InlineData(Pods, People)]
    public async Task No_mix_of_name_key_id_audience_and_group_gets_a_scope_of_the_other(string own, string other)
    {
        await using var api = await ApiHost.StartAsync(_options);
        string[] both = [own, other];

        await Task.WhenAll(
            from issuer in both
            from keyId in both
            from audience in both
            from team in both
            select CheckAsync(issuer, keyId, audience, team));

        async Task CheckAsync(string issuer, string keyId, string audience, string team)
        {
            var token = (own == People ? _people : _pods).Sign(ClaimsOf(issuer, audience, team), keyId);
            var scopes = team == own ? $"[\"admin:{own}\"]" : "[]";
            var expected = issuer == own && keyId == own && audience == own ? scopes : "E024";

            // The second request finds a valid token among the verified ones.
            Assert.Equal(expected, await ScopesOfAsync(api, token));
            Assert.Equal(expected, await ScopesOfAsync(api, token));
        }
    }

    [Fact]
    public async Task Two_clusters_with_one_name_are_told_apart_by_audience_and_keys()
    {
        _options.SignIn.Issuer = Pods;
        await using var api = await ApiHost.StartAsync(_options);

        Assert.Equal("""["admin:people"]""", await ScopesOfAsync(api, _people.Sign(ClaimsOf(Pods, People, People))));
        Assert.Equal("""["admin:pods"]""", await ScopesOfAsync(api, _pods.Sign(ClaimsOf(Pods))));
        Assert.Equal("E024", await ScopesOfAsync(api, _people.Sign(ClaimsOf(Pods), keyId: Pods)));
    }

    [Fact]
    public async Task The_audit_log_tells_equal_subjects_apart()
    {
        await using var api = await ApiHost.StartAsync(_options);

        await api.SendAsync("POST", "/route/people/a/pause", null, Keys.Header(_people.Sign(ClaimsOf(People))));
        await api.SendAsync("POST", "/route/pods/a/pause", null, Keys.Header(_pods.Sign(ClaimsOf(Pods))));

        Assert.Matches("key oidc:caller, .* database people", api.Log.All);
        Assert.Matches("key oidc-pods:caller, .* database pods", api.Log.All);
    }

    [Fact]
    public async Task An_issuer_without_keys_stops_only_its_own_tokens()
    {
        await File.WriteAllTextAsync(_people.Name, "{}", TestContext.Current.CancellationToken);

        await using var api = await ApiHost.StartAsync(_options);

        Assert.Equal(503, (await WhoAmIAsync(api, _people.Sign(ClaimsOf(People)))).Status);
        Assert.Equal(200, (await WhoAmIAsync(api, _pods.Sign(ClaimsOf(Pods)))).Status);
    }

    [Fact]
    public async Task A_hanging_issuer_delays_no_other()
    {
        // The node ends a request after some seconds. On a slow machine, that may happen first.
        var poll = new Poll();
        while (!await IsServedDuringAHangAsync())
        {
            await poll.PauseAsync("The second issuer has waited for the first.");
        }
    }

    [Fact]
    public async Task Named_keys_work_while_the_document_cannot_be_read()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _options.SignIn.DocumentUrl = $"http://{closed.LocalEndPoint}/document";

        await using var api = await ApiHost.StartAsync(_options);

        Assert.Equal(200, (await WhoAmIAsync(api, _people.Sign(ClaimsOf(People)))).Status);
        Assert.Contains("The document of the issuer people cannot be read", api.Log.All, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pods/", "pods")]
    [InlineData("pods", "pods/")]
    public async Task Without_a_document_a_final_slash_is_ignored_also_for_a_new_key(string setting, string issuer)
    {
        using var next = new KeyFile("next");
        _options.Issuers[0].Issuer = setting;
        await using var api = await ApiHost.StartAsync(_options);
        Assert.Equal(200, (await WhoAmIAsync(api, _pods.Sign(ClaimsOf(issuer, Pods)))).Status);

        File.Move(next.Name, _pods.Name, overwrite: true);

        Assert.Equal(200, (await WhoAmIAsync(api, next.Sign(ClaimsOf(issuer, Pods)))).Status);
    }

    [Fact]
    public async Task An_unknown_key_id_is_tried_with_all_keys_of_the_only_issuer()
    {
        _options.Issuers.Clear();
        await using var api = await ApiHost.StartAsync(_options);

        Assert.Equal(200, (await WhoAmIAsync(api, _people.Sign(ClaimsOf(People), keyId: "unknown"))).Status);
        Assert.Equal(401, (await WhoAmIAsync(api, _pods.Sign(ClaimsOf(People), keyId: "unknown"))).Status);
    }

    [Fact]
    public async Task A_new_file_of_keys_needs_no_restart()
    {
        using var next = new KeyFile("next");
        await using var api = await ApiHost.StartAsync(_options);
        var old = _pods.Sign(ClaimsOf(Pods));
        Assert.Equal(200, (await WhoAmIAsync(api, old)).Status);

        File.Move(next.Name, _pods.Name, overwrite: true);

        Assert.Equal(200, (await WhoAmIAsync(api, next.Sign(ClaimsOf(Pods)))).Status);
        Assert.Equal(401, (await WhoAmIAsync(api, old)).Status);
    }

    [Fact]
    public async Task The_node_lists_its_issuers_and_no_grant()
    {
        await using var api = await ApiHost.StartAsync(_options);

        var offer = await api.SendAsync("GET", "/sign-in");

        Assert.Equal([People, Pods], offer.Json["accepted"]!.AsArray().Select(entry => (string?)entry!["issuer"]));
        Assert.DoesNotMatch("groups|admin", offer.Text);
    }

    [Theory]
    [InlineData("""{"iss":"other"}""", "another issuer than people or pods")]
    [InlineData("""{"iss":["pods"],"aud":"pods"}""", "another issuer")]
    [InlineData("""{"iss":"pods","aud":{}}""", "another audience than pods (claim aud)")]
    [InlineData("""{"iss":"pods","aud":"pods/"}""", "is not signed")]
    [InlineData("""{"iss":"\ud800"}""", "not a well-formed")]
    [InlineData("""{"\ud800":1}""", "not a well-formed")]
    [InlineData("null", "not a well-formed")]
    public async Task Odd_claims_are_refused_with_their_reason(string claims, string reason)
    {
        await using var api = await ApiHost.StartAsync(_options);
        var header = KeyFile.Encode("""{"alg":"none"}""");

        var refusal = await WhoAmIAsync(api, $"{header}.{KeyFile.Encode(claims)}.");

        Assert.Equal(401, refusal.Status);
        Assert.Contains(reason, refusal.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"iss":"people","aud":"people","_claim_names":{"groups":"src1"}}""", true)]
    [InlineData("""{"iss":"people","aud":"people","hasgroups":true}""", true)]
    [InlineData("""{"iss":"people","aud":"people","groups":[]}""", false)]
    public async Task The_response_and_the_log_name_omitted_groups(string claims, bool areOmitted)
    {
        await using var api = await ApiHost.StartAsync(_options);

        var refusal = await api.SendAsync("GET", "/route/people", null, Keys.Header(_people.Sign(claims)));

        Assert.Equal(403, refusal.Status);
        Assert.Equal(areOmitted, refusal.Text.Contains("has left out", StringComparison.Ordinal));
        Assert.Equal(areOmitted, api.Log.All.Contains("has left out", StringComparison.Ordinal));
    }

    /// <summary>Returns whether a pod is served while the first request to the other issuer is still open.</summary>
    private async Task<bool> IsServedDuringAHangAsync()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        _options.SignIn.KeysFile = "";
        _options.SignIn.KeysUrl = $"http://{silent.LocalEndpoint}/keys";
        await using var api = await ApiHost.StartAsync(_options);
        var waiting = WhoAmIAsync(api, _people.Sign(ClaimsOf(People)));

        Assert.Equal(200, (await WhoAmIAsync(api, _pods.Sign(ClaimsOf(Pods)))).Status);
        var isHanging = !api.Log.All.Contains("people cannot be read", StringComparison.Ordinal);

        silent.Stop();
        Assert.Equal(503, (await waiting).Status);
        Assert.Contains("people cannot be read", api.Log.All, StringComparison.Ordinal);
        return isHanging;
    }

    private static void Describe(SignInOptions entry, string word, KeyFile keys)
    {
        entry.Issuer = word;
        entry.Audience = word;
        entry.KeysFile = keys.Name;
        entry.Grants.Add(new GrantOptions { Claim = "groups", Value = word, Scopes = { $"admin:{word}" } });
    }

    private static string ClaimsOf(string issuer, string? audience = null, string? team = null) =>
        $$"""{"iss":"{{issuer}}","aud":"{{audience ?? issuer}}","groups":["{{team ?? issuer}}"]}""";

    private static Task<ApiAnswer> WhoAmIAsync(ApiHost api, string token) =>
        api.SendAsync("GET", "/whoami", null, Keys.Header(token));

    /// <summary>Returns the scopes as JSON, or the code of the refusal.</summary>
    private static async Task<string?> ScopesOfAsync(ApiHost api, string token)
    {
        var answer = await WhoAmIAsync(api, token);
        return answer.Json["scopes"]?.ToJsonString() ?? answer.Code;
    }
}
