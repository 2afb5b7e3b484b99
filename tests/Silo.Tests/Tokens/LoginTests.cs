using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Tokens;

[Extended]
public sealed class LoginTests(IssuerNode node) : IClassFixture<IssuerNode>, IAsyncLifetime
{
    private const string WhoAmI = "key whoami";
    private readonly TmShell _tm = new(node.Url);

    private string Store => Path.Combine(_tm.Directory, "profiles.sign-ins.json");

    public async ValueTask InitializeAsync() => await node.ResetAsync();

    public ValueTask DisposeAsync()
    {
        _tm.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("login")]
    [InlineData("login --device")]
    public async Task A_person_signs_in_and_is_named_in_bulk_operations(string command)
    {
        await ExpectAsync(WhoAmI, 1, "tm login");

        Assert.Contains("oidc:operator", await SignInAsync(command), StringComparison.Ordinal);

        await _tm.OutputAsync("job cancel empty --all --yes");
        await ExpectAsync("operation list empty", 0, "oidc:operator");
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Store));
        }
    }

    [Theory]
    [InlineData("refused", 1, "This account is locked. (access_denied)")]
    [InlineData("guest", 0, "has no scope")]
    [InlineData("crowded", 0, "has left out the groups")]
    [InlineData("cautious", 0, "prompt=consent in RequestParameters")]
    public async Task A_person_without_access_learns_why(string account, int status, string reason)
    {
        Assert.Contains(reason, await SignInAsync("login", account, status), StringComparison.Ordinal);
        Assert.Equal(status == 0, File.Exists(Store));
    }

    [Theory]
    [InlineData("login --port 0")]
    [InlineData("login --device")]
    public async Task A_sign_in_lasts_across_three_renewals(string command)
    {
        await SignInAsync(command);
        var before = await node.Issuer.CountAsync("/token");

        for (var i = 0; i < 3; i++)
        {
            WriteExpired(ReadStore());
            await ExpectAsync(WhoAmI, 0, "oidc:operator");
        }

        Assert.Equal(before + 3, await node.Issuer.CountAsync("/token"));
    }

    [Fact]
    public async Task A_trip_for_consent_that_never_returns_keeps_the_first_token()
    {
        using var login = Start("login");
        await Person.SignInAsync(await Person.ReadAddressAsync(login), "waiting");

        login.Kill();
        await login.StatusAsync();

        await ExpectAsync(WhoAmI, 0, "oidc:waiting");
    }

    [Fact]
    public async Task Skipping_the_consent_is_no_failure()
    {
        using var login = Start("login");
        await Person.SignInAsync(await Person.ReadAddressAsync(login), "waiting");

        await login.TerminateAsync();

        Assert.Equal(0, await login.StatusAsync());
        Assert.Contains("oidc:waiting", login.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_text_in_a_token_file_may_be_an_API_key()
    {
        WriteToken("a-key-that-was-revoked", Encoding.ASCII);

        await ExpectAsync($"{WhoAmI} --token-file ~/token", 1, "that key is wrong or no longer valid");
    }

    [Fact]
    public async Task The_first_request_names_the_port_of_the_cluster_and_forces_no_consent()
    {
        var output = Uri.UnescapeDataString(await SignInAsync());

        Assert.Contains($"=http://127.0.0.1:{node.LoginPort}/signed-in", output, StringComparison.Ordinal);
        Assert.DoesNotContain("prompt=", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"audience":"other"}""", "  aud: \"other\"")]
    [InlineData("""{"accessTokenFormat":"opaque"}""", "is opaque")]
    public async Task An_unfit_token_is_described_beside_the_accepted_issuers(string api, string part)
    {
        await node.Issuer.SetApiAsync(api);
        var token = await node.Issuer.GetServiceTokenAsync();
        WriteToken(token, Encoding.ASCII);

        var ofLogin = await SignInAsync(status: 1);
        var ofFile = (await _tm.RunAsync($"{WhoAmI} --token-file ~/token")).Errors;

        Assert.False(File.Exists(Store));
        Assert.DoesNotContain(token.Split('.')[^1], ofFile, StringComparison.Ordinal);
        foreach (var output in (string[])[ofLogin, ofFile])
        {
            Assert.Contains(part, output, StringComparison.Ordinal);
            Assert.Contains($"iss: \"{node.Issuer.Url}\" with aud: \"time-machine\"", output, StringComparison.Ordinal);
            Assert.DoesNotContain("readers", output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_missing_scope_shows_the_claims_as_text_and_hides_a_token_among_them()
    {
        var claims = new JsonObject { ["sub"] = "Büro\u001b[2J", ["exp"] = 4e9, ["upstream"] = node.LongToken };

        var token = await node.Issuer.SignAsync(claims);

        await ExpectAsync($"route list shop --key {token}", 1, "  sub: \"Büro\\u001B[2J\"");
    }

    [Theory]
    [InlineData("interaction_required")]
    [InlineData("no body")]
    public async Task A_refused_renewal_asks_for_a_new_sign_in(string error)
    {
        await SignInAsync();
        WriteExpired(ReadStore());

        await node.Issuer.SetTokenErrorAsync(error);

        await ExpectAsync(WhoAmI, 1, "has ended. Run 'tm login'.");
    }

    [Fact]
    public async Task The_return_of_an_older_sign_in_to_the_same_port_is_ignored()
    {
        var port = FreePorts.First();
        using var login = Start($"login --port {port}");
        using var oldTab = new NodeProbe($"http://127.0.0.1:{port}");
        var address = await Person.ReadAddressAsync(login);

        Assert.Equal(HttpStatusCode.BadRequest, (await oldTab.GetAsync("/signed-in?code=a&state=old")).Status);

        await Person.SignInAsync(address, "reader");
        Assert.Equal(0, await login.StatusAsync());
    }

    [Fact]
    public async Task The_token_goes_only_to_its_addresses_and_only_without_a_key_or_a_token_file()
    {
        await SignInAsync();
        WriteToken(node.LongToken, Encoding.ASCII);
        var alias = $"http://localhost:{node.Url.Port}";

        await ExpectAsync($"{WhoAmI} --url 127.0.0.1:{node.Url.Port}", 0, "oidc:operator");
        await ExpectAsync($"{WhoAmI} --url {alias}", 1, "E024");
        await ExpectAsync($"{WhoAmI} --url {node.Url},{alias}", 1, "E024");
        await ExpectAsync($"{WhoAmI} --key wrong --token-file ~/token", 1, "E024");
        await _tm.OutputAsync($"profile set p --url {node.Url} --token-file ~/token");
        await ExpectAsync($"{WhoAmI} --profile p", 0, "oidc:service");
        await _tm.OutputAsync("profile set p --key ''");
        _tm.Variables["TIME_MACHINE_TOKEN_FILE"] = Path.Combine(_tm.Directory, "token");
        await ExpectAsync($"{WhoAmI} --profile p", 0, "oidc:operator");
        await ExpectAsync(WhoAmI, 0, "oidc:service");
    }

    [Fact]
    public async Task Concurrent_runs_use_the_refresh_token_once()
    {
        await SignInAsync();
        WriteExpired(ReadStore());
        var before = await node.Issuer.CountAsync("/token");

        using ChildProcess first = Start(WhoAmI), second = Start(WhoAmI), third = Start(WhoAmI);
        Assert.All(
            await Task.WhenAll(first.StatusAsync(), second.StatusAsync(), third.StatusAsync()),
            static status => Assert.Equal(0, status));
        WriteExpired(ReadStore());
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _tm.OutputAsync(WhoAmI)));

        Assert.Equal(before + 2, await node.Issuer.CountAsync("/token"));
    }

    [Fact]
    public async Task A_sign_in_outlasts_an_outage_of_the_issuer()
    {
        await SignInAsync();

        await node.Issuer.SetDownAsync(isDown: true);
        await ExpectAsync("login", 3, "Bad Gateway");
        await ExpectAsync(WhoAmI, 0, "oidc:operator");
        WriteExpired(ReadStore());
        await ExpectAsync($"{WhoAmI} --retry-for 0s", 3, "Bad Gateway");

        await node.Issuer.SetDownAsync(isDown: false);
        await ExpectAsync(WhoAmI, 0, "oidc:operator");
    }

    [Fact]
    public async Task A_logout_deletes_the_tokens_and_revokes_the_refresh_token()
    {
        await SignInAsync();
        var copy = ReadStore();

        await ExpectAsync("logout", 0, "signed out");

        Assert.Empty(ReadStore());
        await ExpectAsync("logout", 0, "not signed in");
        WriteExpired(copy);
        await ExpectAsync(WhoAmI, 1, "invalid_grant");
        await ExpectAsync("work shop r -- true", 1, "has ended. Run 'tm login'.");
    }

    [Fact]
    public async Task A_worker_renews_its_token_again_and_again()
    {
        await SignInAsync();
        await _tm.OutputAsync("route set shop long --pull");
        await node.Issuer.SetTokenSecondsAsync(IssuerNode.ShortTokenSeconds);
        WriteExpired(ReadStore());
        var before = await node.Issuer.CountAsync("/token");

        using var worker = Start("work shop long -- true");
        for (var poll = new Poll(); await node.Issuer.CountAsync("/token") < before + 3;)
        {
            await poll.PauseAsync(worker.Output);
        }

        await _tm.OutputAsync("job create shop c --id late --route long --in 0s");
        await node.WaitForAsync("/job/shop/c/late", "\"state\":\"delivered\"");
    }

    [Theory]
    [InlineData("TOKEN\r\n", "utf-16", 0, "oidc:service")]
    [InlineData("\n Authorization: Bearer TOKEN \n", "utf-8", 0, "oidc:service")]
    [InlineData("", "ascii", 2, "must contain one token")]
    [InlineData("TOKEN\nTOKEN", "ascii", 2, "must contain one token")]
    [InlineData("""{"access_token":"TOKEN"}""", "ascii", 2, "must contain one token")]
    public async Task A_token_file_has_one_token(string text, string encoding, int status, string part)
    {
        WriteToken(text.Replace("TOKEN", node.LongToken, StringComparison.Ordinal), Encoding.GetEncoding(encoding));

        await ExpectAsync($"{WhoAmI} --token-file ~/token", status, part);
    }

    [Fact]
    public async Task A_wrong_token_is_reported_and_not_shown()
    {
        WriteToken(await node.Issuer.GetServiceTokenAsync("other"), Encoding.ASCII);

        await ExpectAsync($"{WhoAmI} --token-file ~/token", 1, "audience");
        await ExpectAsync($"{WhoAmI} --token-file {node.LongToken}", 2, "no token file");
        File.Copy(Path.Combine(_tm.Directory, "token"), Store);
        await ExpectAsync(WhoAmI, 1, "is damaged");
    }

    /// <summary>The program <c>true</c> keeps a developer's browser closed.</summary>
    private ChildProcess Start(string line) => _tm.Start(line, ("BROWSER", "true"));

    private async Task<string> SignInAsync(string command = "login", string account = "operator", int status = 0)
    {
        using var login = Start(command);
        await Person.SignInAsync(await Person.ReadAddressAsync(login), account);
        Assert.True(await login.StatusAsync() == status, login.Output);
        Assert.DoesNotContain("eyJhbGci", login.Output, StringComparison.Ordinal);
        return login.Output;
    }

    private async Task ExpectAsync(string line, int status, string part)
    {
        var result = await _tm.RunAsync(line);
        var text = result.Output + result.Errors;
        Assert.True(result.Status == status && text.Contains(part, StringComparison.Ordinal), $"{line}\n{result}");
        Assert.DoesNotContain("eyJhbGci", text, StringComparison.Ordinal);
    }

    private void WriteToken(string text, Encoding encoding) =>
        File.WriteAllText(Path.Combine(_tm.Directory, "token"), text, encoding);

    private JsonArray ReadStore() => JsonNode.Parse(File.ReadAllText(Store))!.AsArray();

    private void WriteExpired(JsonArray signIns)
    {
        signIns[0]!["expires_at"] = DateTimeOffset.UnixEpoch;
        File.WriteAllText(Store, signIns.ToJsonString());
    }
}
