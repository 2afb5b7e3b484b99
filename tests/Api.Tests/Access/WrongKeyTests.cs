using TimeMachine.Api.Access;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Access;

/// <summary>An address that tries wrong keys is slowed down, and others are not.</summary>
public sealed class WrongKeyTests : IAsyncLifetime
{
    private static readonly (string, string) Guesser = ("X-Forwarded-For", "203.0.113.9");
    private static readonly (string, string) Other = ("X-Forwarded-For", "203.0.113.9, 198.51.100.7");
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        var options = Keys.Options();
        options.Proxies.Add("127.0.0.1");
        _host = await ApiHost.StartAsync(options);
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_client_cannot_choose_its_address_behind_a_proxy_that_is_not_in_the_settings()
    {
        await _host.DisposeAsync();
        _host = await ApiHost.StartAsync(Keys.Options());
        await GuessAsync();

        var disguised = await SendAsync("another", Other);

        Assert.Equal(429, disguised.Status);
    }

    [Fact]
    public async Task After_twenty_wrong_keys_an_address_has_one_try_a_second()
    {
        await GuessAsync();

        var slowed = await SendAsync("another", Guesser);
        var right = await SendAsync(Keys.Reader, Guesser);
        _host.Clock.Advance(TimeSpan.FromSeconds(1));
        var later = await SendAsync("another", Guesser);

        Assert.All([slowed, right], answer => Assert.Equal((429, "E064"), (answer.Status, answer.Code)));
        Assert.Equal("1", slowed.Headers["Retry-After"]);
        Assert.Equal(401, later.Status);
    }

    [Fact]
    public async Task Clients_behind_the_same_proxy_are_not_slowed()
    {
        await GuessAsync();

        Assert.Equal(200, (await SendAsync(Keys.Reader, Other)).Status);
        Assert.Equal(200, (await SendAsync(Keys.Reader)).Status);
    }

    [Fact]
    public async Task Keys_that_are_no_guess_are_accepted_from_the_same_address()
    {
        var made = await _host.SendAsync(
            "POST", "/key", """{"name":"till","scopes":["read:shop"]}""", Keys.Header(Keys.All));
        await SendAsync(Keys.Reader, Guesser);
        await GuessAsync();

        Assert.Equal(200, (await SendAsync(Keys.Reader, Guesser)).Status);
        Assert.Equal(200, (await SendAsync((string)made.Json["key"]!, Guesser)).Status);
        Assert.Equal(429, (await SendAsync(Keys.All, Guesser)).Status);
    }

    [Fact]
    public async Task Refusals_are_counted_by_reason_and_logged_once_in_ten_seconds()
    {
        await GuessAsync();
        await SendAsync(Keys.Writer, Guesser);
        _host.Clock.Advance(TimeSpan.FromSeconds(10));
        await SendAsync("another", Guesser);

        var lines = _host.Log.All.Split('\n')
            .Where(line => line.Contains("Refused", StringComparison.Ordinal)).ToList();
        Assert.Equal(3, lines.Count);
        Assert.Contains("listRoutes from 203.0.113.9: UnknownKey, key -. 0 more", lines[0], StringComparison.Ordinal);
        Assert.Contains("Slowed", lines[1], StringComparison.Ordinal);
        Assert.Contains("UnknownKey, key -. 19 more", lines[2], StringComparison.Ordinal);
    }

    private async Task GuessAsync()
    {
        for (var i = 0; i < WrongKeys.AtOnceMax; i++)
        {
            Assert.Equal(401, (await SendAsync($"guess-{i}", Guesser)).Status);
        }
    }

    private Task<ApiAnswer> SendAsync(string key, params (string, string)[] headers) =>
        _host.SendAsync("GET", "/route/shop", null, [Keys.Header(key), .. headers]);
}
