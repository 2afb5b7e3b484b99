using TimeMachine.Api.Access;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Access;

/// <summary>Who may do what where keys are set.</summary>
public sealed class KeyTests : IAsyncLifetime
{
    private const string Job = """{"delay_ms":1,"route":"hook","meta":1}""";
    private const string Route = """{"webhook_url":"https://a.example/"}""";
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ApiHost.StartAsync(Keys.Options());

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(Keys.All, true, true, false)]
    [InlineData(Keys.Wide, true, false, false)]
    [InlineData(null, false, false, false)]
    public async Task An_Orleans_client_needs_a_valid_key(string? key, bool accepted, bool unlimited, bool invalid)
    {
        var found = await new KeyRing(Keys.Options(), new NoSource()).FindClientAsync(key);

        Assert.Equal((accepted, unlimited, invalid), (found.IsAccepted, found.IsUnlimited, found.IsInvalid));
    }

    [Fact]
    public async Task An_Orleans_client_needs_no_key_if_REST_needs_none()
    {
        var keys = new KeyRing(Keys.Options(allowsAnonymous: true), new NoSource());

        Assert.True((await keys.FindClientAsync(key: null)).IsUnlimited);
        Assert.False((await keys.FindClientAsync("unknown")).IsAccepted);
    }

    [Fact]
    public async Task Every_valid_key_can_read_its_own_scopes()
    {
        var writer = await _host.SendAsync("GET", "/whoami", null, Keys.Header(Keys.Writer));
        var unknown = await _host.SendAsync("GET", "/whoami", null, Keys.Header("unknown"));
        var without = await _host.SendAsync("GET", "/whoami");

        Assert.Equal("""{"name":"wri","scopes":["write:shop"]}""", writer.Text);
        Assert.Equal((401, 401), (unknown.Status, without.Status));
    }

    private sealed class NoSource : IKeySource
    {
        public ValueTask<StoredKeys?> FindAsync(byte[] sha256) => ValueTask.FromResult<StoredKeys?>(null);
    }

    [Theory]
    [InlineData(Keys.Reader, "GET", "/job/shop/timeouts", 200)]
    [InlineData(Keys.Reader, "GET", "/job/shop/timeouts/none", 404)]
    [InlineData(Keys.Reader, "GET", "/route/shop", 200)]
    [InlineData(Keys.Reader, "GET", "/route/other", 403)]
    [InlineData(Keys.Reader, "GET", "/route/SHOP", 403)]
    [InlineData(Keys.Reader, "GET", "/route/sho%70", 200)]
    [InlineData(Keys.Reader, "GET", "/cluster", 403)]
    [InlineData(Keys.Reader, "PUT", "/job/shop/timeouts/a", 403)]
    [InlineData(Keys.Reader, "PUT", "/route/shop/hook", 403)]
    [InlineData(Keys.Reader, "DELETE", "/job/shop/timeouts/a", 403)]
    [InlineData(Keys.Writer, "PUT", "/job/shop/timeouts/a", 201)]
    [InlineData(Keys.Writer, "GET", "/job/shop/timeouts/a", 403)]
    [InlineData(Keys.Writer, "PUT", "/job/other/timeouts/a", 403)]
    [InlineData(Keys.Writer, "PUT", "/route/shop/hook", 403)]
    [InlineData(Keys.Writer, "POST", "/route/shop/hook/pause", 403)]
    [InlineData(Keys.Admin, "PUT", "/route/shop/hook", 200)]
    [InlineData(Keys.Admin, "POST", "/route/shop/hook/pause", 200)]
    [InlineData(Keys.Admin, "PUT", "/route/other/hook", 403)]
    [InlineData(Keys.Admin, "PUT", "/job/shop/timeouts/a", 403)]
    [InlineData(Keys.Admin, "GET", "/cluster", 403)]
    [InlineData(Keys.Admin, "POST", "/cluster/join", 403)]
    [InlineData(Keys.Reader, "GET", "/database/shop", 200)]
    [InlineData(Keys.Reader, "GET", "/database/other", 403)]
    [InlineData(Keys.Reader, "GET", "/database", 403)]
    [InlineData(Keys.Admin, "PUT", "/database/shop", 403)]
    [InlineData(Keys.Reader, "POST", "/route/shop/hook/test", 403)]
    [InlineData(Keys.Admin, "POST", "/route/shop/hook/test", 200)]
    [InlineData(Keys.All, "GET", "/database", 200)]
    [InlineData(Keys.Two, "GET", "/route/shop", 200)]
    [InlineData(Keys.Two, "PUT", "/job/shop/timeouts/a", 403)]
    [InlineData(Keys.Two, "PUT", "/job/other%3Awith%3Acolons/timeouts/a", 404)]
    [InlineData(Keys.All, "GET", "/cluster", 200)]
    [InlineData(Keys.Wide, "GET", "/route/other", 200)]
    [InlineData(Keys.Wide, "GET", "/cluster", 403)]
    [InlineData(Keys.Wide, "GET", "/key", 403)]
    [InlineData(Keys.Wide, "GET", "/database", 403)]
    [InlineData(Keys.Wide, "PUT", "/database/shop", 403)]
    [InlineData(Keys.Wide, "POST", "/cluster/join", 403)]
    [InlineData(Keys.Wide, "GET", "/backup", 403)]
    [InlineData(Keys.Operator, "GET", "/backup", 403)]
    [InlineData(Keys.All, "GET", "/backup", 200)]
    [InlineData(Keys.Operator, "GET", "/cluster", 200)]
    [InlineData(Keys.Operator, "GET", "/key", 200)]
    [InlineData(Keys.Operator, "GET", "/database", 200)]
    [InlineData(Keys.Operator, "DELETE", "/key/none", 403)]
    [InlineData(Keys.Operator, "GET", "/route/shop", 403)]
    [InlineData(Keys.All, "PUT", "/route/new/hook", 201)]
    [InlineData(Keys.All, "GET", "/job/other/timeouts", 200)]
    public async Task A_key_is_good_for_its_scopes_and_databases(string key, string method, string path, int status)
    {
        var body = method != "PUT" ? null : path.StartsWith("/job", StringComparison.Ordinal) ? Job : Route;

        var answer = await _host.SendAsync(method, path, body, Keys.Header(key));

        Assert.Equal(status, answer.Status);
        if (status == 403)
        {
            Assert.Equal("E025", answer.Code);
            Assert.Matches("^(read|write|admin|cluster):.", (string?)answer.Json["details"]!["scope"]);
        }
    }

    [Theory]
    [InlineData(Keys.Reader, "GET", "/job/shop", 200)]
    [InlineData(Keys.Writer, "GET", "/job/shop", 403)]
    [InlineData(Keys.Reader, "GET", "/count/shop", 200)]
    [InlineData(Keys.Writer, "GET", "/count/shop", 403)]
    [InlineData(Keys.Reader, "GET", "/count/shop/collections", 200)]
    [InlineData(Keys.Writer, "GET", "/count/shop/collections", 403)]
    [InlineData(Keys.Reader, "GET", "/count/shop/routes", 200)]
    [InlineData(Keys.Writer, "GET", "/count/shop/routes", 403)]
    [InlineData(Keys.Reader, "GET", "/operation/shop", 200)]
    [InlineData(Keys.Writer, "GET", "/operation/shop", 403)]
    [InlineData(Keys.Reader, "GET", "/job/other", 403)]
    [InlineData(Keys.Reader, "GET", "/count/shop/due", 400)]
    [InlineData(Keys.Writer, "GET", "/count/shop/due", 403)]
    [InlineData(Keys.Writer, "GET", "/count/shop/reasons", 403)]
    [InlineData(Keys.Reader, "GET", "/operation/shop/none", 404)]
    [InlineData(Keys.Writer, "GET", "/operation/shop/none", 403)]
    [InlineData(Keys.Reader, "POST", "/operation/shop", 403)]
    [InlineData(Keys.Writer, "POST", "/operation/other", 403)]
    [InlineData(Keys.Reader, "POST", "/operation/shop/none/stop", 403)]
    [InlineData(Keys.Writer, "POST", "/operation/shop/none/stop", 404)]
    public async Task A_search_needs_to_read_and_a_bulk_change_to_write(
        string key, string method, string path, int status) =>
        Assert.Equal(status, (await _host.SendAsync(method, path, null, Keys.Header(key))).Status);

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("Bearer")]
    [InlineData("Bearer ")]
    [InlineData("Bearer unknown")]
    [InlineData("Bearer " + Keys.All + "x")]
    [InlineData("Bearer ALL-0123456789")]
    [InlineData("Basic " + Keys.All)]
    [InlineData(Keys.All)]
    [InlineData("Bearer " + Keys.All + ", Bearer " + Keys.All)]
    public async Task Without_a_known_key_nothing_is_told(string? authorization)
    {
        (string, string)[] headers = authorization is null ? [] : [("Authorization", authorization)];

        var read = await _host.SendAsync("GET", "/route/shop/none", headers: headers);
        var changed = await _host.SendAsync("PUT", "/job/shop/timeouts/a", "no JSON", headers);

        Assert.All([read, changed], answer => Assert.Equal((401, "E024"), (answer.Status, answer.Code)));
        Assert.Equal("Bearer", read.Headers["WWW-Authenticate"]);
    }

    [Fact]
    public async Task The_hash_of_a_key_is_no_key()
    {
        var answer = await _host.SendAsync("GET", "/cluster", null, Keys.Header(Keys.HashOf(Keys.All)));

        Assert.Equal(401, answer.Status);
    }

    [Theory]
    [InlineData("bearer " + Keys.All)]
    [InlineData("BEARER   " + Keys.All)]
    public async Task The_word_before_the_key_is_of_any_case(string authorization)
    {
        var answer = await _host.SendAsync("GET", "/cluster", null, ("Authorization", authorization));

        Assert.Equal(200, answer.Status);
    }

    [Theory]
    [InlineData("/livez")]
    [InlineData("/readyz")]
    [InlineData("/health")]
    [InlineData("/swagger/v1/swagger.json")]
    [InlineData("/swagger/index.html")]
    public async Task Probes_and_the_document_need_no_key(string path)
    {
        Assert.Equal(200, (await _host.SendAsync("GET", path)).Status);
    }

    [Fact]
    public async Task Where_anybody_may_do_everything_a_key_still_says_less()
    {
        await using var open = await ApiHost.StartAsync(Keys.Options(allowsAnonymous: true));

        var anybody = await open.SendAsync("GET", "/cluster");
        var reader = await open.SendAsync("GET", "/cluster", null, Keys.Header(Keys.Reader));
        var stranger = await open.SendAsync("GET", "/cluster", null, Keys.Header("unknown"));

        Assert.Equal([200, 403, 401], [anybody.Status, reader.Status, stranger.Status]);
    }
}
