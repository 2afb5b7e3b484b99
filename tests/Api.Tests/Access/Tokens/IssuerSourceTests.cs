using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using TimeMachine.Api.Access.Tokens;

namespace TimeMachine.Api.Tests.Access.Tokens;

/// <summary>An issuer whose name is not its address. It listens on two ports, which count as two hosts.</summary>
public sealed class IssuerSourceTests : IAsyncLifetime
{
    private readonly KeyFile _keys = new();
    private readonly SignInOptions _options = new() { Issuer = "public", TokenFile = Path.GetTempFileName() };
    private readonly ConcurrentDictionary<string, string> _credentials = new();
    private WebApplication _issuer = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0", "http://127.0.0.1:0");
        _issuer = builder.Build();
        RunExtensions.Run(_issuer, RespondAsync);
        await _issuer.StartAsync(Token);
        await File.WriteAllTextAsync(_options.TokenFile, "first\n", Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _issuer.DisposeAsync();
        _keys.Dispose();
        File.Delete(_options.TokenFile);
    }

    [Theory]
    [InlineData(0, "Bearer first")]
    [InlineData(1, "")]
    public async Task An_inner_document_leads_to_the_keys_and_the_token_stays_on_its_host(int host, string sent)
    {
        _options.DocumentUrl = _issuer.Urls.ElementAt(host) + "/document";

        await AssertKeysAreReadAsync();

        Assert.Equal("Bearer first", _credentials["/document"]);
        Assert.Equal(sent, _credentials["/keys"]);
    }

    [Fact]
    public async Task Named_keys_need_no_document_and_get_the_current_token()
    {
        _options.KeysUrl = _issuer.Urls.First() + "/keys";
        await AssertKeysAreReadAsync();

        await File.WriteAllTextAsync(_options.TokenFile, "Bearer second\r\n", Encoding.Unicode, Token);
        await AssertKeysAreReadAsync();

        Assert.Equal("Bearer second", Assert.Single(_credentials).Value);
    }

    [Fact]
    public async Task A_bad_token_file_is_named_and_not_shown()
    {
        _options.KeysUrl = _issuer.Urls.First() + "/keys";
        await File.WriteAllTextAsync(_options.TokenFile, "secret\nsecret", Token);

        var error = await Assert.ThrowsAsync<InvalidDataException>(AssertKeysAreReadAsync);

        Assert.Contains("must contain one token", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task A_file_of_keys_may_come_from_PowerShell(string encoding)
    {
        _options.KeysFile = _keys.Name;

        await File.WriteAllTextAsync(_keys.Name, _keys.Json + "\r\n", Encoding.GetEncoding(encoding), Token);

        await AssertKeysAreReadAsync();
    }

    [Theory]
    [InlineData("", 0, "is empty")]
    [InlineData("{}", (1 << 20) + 1, "larger than 1 MiB")]
    [InlineData("-----BEGIN secret-----", 0, "JSON Web Key Set")]
    [InlineData("""{"keys":"secret"}""", 0, "JSON Web Key Set")]
    [InlineData("""{"keys":[]}""", 0, "no RSA or ECDSA key")]
    public async Task A_bad_file_of_keys_is_explained_and_not_shown(string text, int length, string problem)
    {
        _options.KeysFile = _keys.Name;
        await File.WriteAllTextAsync(_keys.Name, text.PadRight(length), Token);

        var error = await Assert.ThrowsAsync<InvalidDataException>(AssertKeysAreReadAsync);

        Assert.Contains(problem, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    private async Task AssertKeysAreReadAsync()
    {
        var poll = new Poll();
        while (true)
        {
            try
            {
                var document = await IssuerDocument.ReadAsync(_options, Token);
                Assert.Null(await document.VerifyAsync(_keys.Sign("""{"iss":"public"}""")));
                Assert.Null(await document.VerifyAsync(_keys.Sign("""{"iss":"public"}""", keyId: "")));
                return;
            }
            catch (OperationCanceledException error) when (error.InnerException is TimeoutException)
            {
                await poll.PauseAsync("The machine is too busy to read the keys in time.");
            }
        }
    }

    private Task RespondAsync(HttpContext http)
    {
        _credentials[http.Request.Path] = http.Request.Headers.Authorization.ToString();
        var document = $$"""{"issuer":"public","jwks_uri":"{{_issuer.Urls.First()}}/keys"}""";
        return http.Response.WriteAsync(http.Request.Path == "/keys" ? _keys.Json : document, http.RequestAborted);
    }
}
