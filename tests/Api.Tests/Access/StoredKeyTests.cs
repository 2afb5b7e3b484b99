using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Access;

/// <summary>Keys that are created, listed and revoked by requests.</summary>
public sealed class StoredKeyTests : IAsyncLifetime
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ApiHost.StartAsync(Keys.Options());

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_created_key_works_until_it_is_deleted()
    {
        var created = await CreateAsync("""{"name":"till","scopes":["read:shop"]}""");
        var key = (string)created.Json["key"]!;

        Assert.Equal(201, created.Status);
        Assert.Equal(200, await StatusOfAsync("/route/shop", key));
        Assert.Equal(403, await StatusOfAsync("/route/other", key));

        var deleted = await _host.SendAsync("DELETE", $"/key/{created.Json["id"]}", null, Keys.Header(Keys.All));
        _host.Clock.Advance(Fresh);

        Assert.Equal(200, deleted.Status);
        Assert.Equal(401, await StatusOfAsync("/route/shop", key));
    }

    [Fact]
    public async Task A_shown_key_can_be_sent_back_under_another_name()
    {
        var first = await CreateAsync("""{"name":"old","scopes":["read:shop"]}""");
        var shown = await _host.SendAsync("GET", $"/key/{first.Json["id"]}", null, Keys.Header(Keys.All));

        var second = await CreateAsync(shown.Text.Replace("old", "new", StringComparison.Ordinal));

        Assert.Equal(200, await StatusOfAsync("/route/shop", (string)second.Json["key"]!));
    }

    [Fact]
    public async Task The_list_has_all_keys_and_shows_none()
    {
        var created = await CreateAsync("""{"name":"till","scopes":["read:shop"],"expires_at":1893456060000}""");

        var list = await _host.SendAsync("GET", "/key", null, Keys.Header(Keys.All));
        var one = await _host.SendAsync("GET", $"/key/{created.Json["id"]}", null, Keys.Header(Keys.All));

        var keys = list.Json["keys"]!.AsArray();
        Assert.Equal("till", (string?)keys[0]!["name"]);
        Assert.Equal(1_893_456_060_000, (long)keys[0]!["expires_at"]!);
        Assert.Contains(keys, key => (string?)key!["id"] == "settings:rea" && (string?)key["source"] == "settings");
        Assert.True(JsonNode.DeepEquals(keys[0], one.Json), one.Text);
        var secret = (string)created.Json["key"]!;
        Assert.All(
            [secret, Keys.HashOf(secret), Keys.HashOf(Keys.Reader)],
            hidden => Assert.DoesNotContain(hidden, list.Text + _host.Log.All, StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task A_restore_limits_the_restored_keys_to_the_expiry_of_its_own_key()
    {
        var created = await CreateAsync("""
            {"name":"guest","scopes":["read:*","write:*","admin:*","cluster:read","cluster:admin"],
            "expires_at":1893456060000}
            """);

        await _host.SendAsync(
            "POST", "/restore", """{"data":"AQID","offset":0}""", Keys.Header((string)created.Json["key"]!));

        Assert.Equal(1_893_456_060_000, Assert.Single(_host.Grains.Received<RestoreSpec>()).KeysExpireAtMs);
    }

    [Fact]
    public async Task An_expired_key_is_refused()
    {
        var created = await CreateAsync("""{"name":"till","scopes":["read:shop"],"expires_at":1893456060000}""");
        var key = (string)created.Json["key"]!;
        Assert.Equal(200, await StatusOfAsync("/route/shop", key));

        _host.Clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(401, await StatusOfAsync("/route/shop", key));
    }

    [Theory]
    [InlineData("""{"name":"a","scopes":["cluster:admin"]}""", 201)]
    [InlineData("""{"name":"a","scopes":["read:shop"]}""", 201)]
    [InlineData("""{"name":"a","scopes":["cluster:admin"],"expires_at":1893456060001}""", 403)]
    [InlineData("""{"name":"a","scopes":["read:*"]}""", 403)]
    [InlineData("""{"name":"a","scopes":["read:other"]}""", 403)]
    [InlineData("""{"name":"a","scopes":["read:shop","cluster:read"]}""", 403)]
    public async Task No_key_creates_one_that_may_do_more(string body, int status)
    {
        var isOfExpiry = body.Contains("expires_at", StringComparison.Ordinal);
        var expiry = isOfExpiry ? ",\"expires_at\":1893456060000" : "";
        var parent = await CreateAsync($$"""{"name":"parent","scopes":["cluster:admin","read:shop"]{{expiry}}}""");

        var child = await _host.SendAsync("POST", "/key", body, Keys.Header((string)parent.Json["key"]!));

        Assert.Equal(status, child.Status);
    }

    [Theory]
    [InlineData("""{"scopes":["read:shop"]}""", "name")]
    [InlineData("""{"name":"","scopes":["read:shop"]}""", "name")]
    [InlineData("""{"name":"a"}""", "scopes")]
    [InlineData("""{"name":"a","scopes":[]}""", "scopes")]
    [InlineData("""{"name":"a","scopes":["read"]}""", "scopes")]
    [InlineData("""{"name":"a","scopes":["read:"]}""", "scopes")]
    [InlineData("""{"name":"a","scopes":["cluster:write"]}""", "scopes")]
    [InlineData("""{"name":"a","scopes":["all:shop"]}""", "scopes")]
    [InlineData("""{"name":"a","scopes":["read:shop"],"expires_at":-1}""", "expires_at")]
    [InlineData("""{"name":"a","scopes":["read:shop"],"expires_at":"soon"}""", "expires_at")]
    [InlineData("""{"name":"a","scopes":["read:shop"],"sha256":"00"}""", "sha256")]
    public async Task A_bad_key_is_refused_with_its_field(string body, string field)
    {
        var answer = await CreateAsync(body);

        Assert.Equal((400, "E001", field), (answer.Status, answer.Code, answer.Field));
    }

    [Fact]
    public async Task A_name_belongs_to_one_key()
    {
        await CreateAsync("""{"name":"till","scopes":["read:shop"]}""");

        var again = await CreateAsync("""{"name":"till","scopes":["read:shop"]}""");
        var ofSettings = await CreateAsync("""{"name":"rea","scopes":["read:shop"]}""");

        Assert.All([again, ofSettings], answer => Assert.Equal((409, "E061"), (answer.Status, answer.Code)));
    }

    [Fact]
    public async Task A_key_of_the_settings_is_shown_and_cannot_be_deleted()
    {
        var read = await _host.SendAsync("GET", "/key/settings:rea", null, Keys.Header(Keys.All));
        var deleted = await _host.SendAsync("DELETE", "/key/settings:rea", null, Keys.Header(Keys.All));
        var other = await _host.SendAsync("DELETE", "/key/settings:none", null, Keys.Header(Keys.All));

        Assert.Equal(["read:shop"], read.Json["scopes"]!.AsArray().Select(scope => (string?)scope));
        Assert.Equal((409, "E063"), (deleted.Status, deleted.Code));
        Assert.Equal((404, "E060"), (other.Status, other.Code));
        Assert.Equal(200, await StatusOfAsync("/route/shop", Keys.Reader));
    }

    [Fact]
    public async Task While_the_cluster_does_not_answer_stored_keys_are_accepted_for_five_seconds_only()
    {
        var created = await CreateAsync("""{"name":"till","scopes":["read:shop"]}""");
        var key = (string)created.Json["key"]!;
        Assert.Equal(404, await StatusOfAsync("/nothing", key));
        Assert.Equal(200, await StatusOfAsync("/route/shop", key));
        _host.Grains.Fault = new TimeoutException();
        _host.Grains.FaultyMethod = nameof(IKeysGrain.ReadChangedHashesAsync);

        _host.Clock.Advance(TimeSpan.FromSeconds(4));
        var trusted = await StatusOfAsync("/route/shop", key);
        _host.Clock.Advance(TimeSpan.FromSeconds(1));
        var unsure = await _host.SendAsync("GET", "/route/shop", null, Keys.Header(key));

        Assert.Equal((200, 503, "E018"), (trusted, unsure.Status, unsure.Code));
        Assert.Single(_host.Log.All.Split('\n'), line => line.Contains("cannot be read", StringComparison.Ordinal));
        Assert.Equal(200, await StatusOfAsync("/route/shop", Keys.Reader));
    }

    [Fact]
    public async Task Stored_keys_are_read_once_a_second_however_many_requests_come()
    {
        var key = System.Buffers.Text.Base64Url.EncodeToString(new byte[32]);
        await StatusOfAsync("/route/shop", key);
        await StatusOfAsync("/route/shop", key);

        Assert.Equal(1, ReadCount());
        _host.Clock.Advance(Fresh);
        await StatusOfAsync("/route/shop", key);

        Assert.Equal(2, ReadCount());

        int ReadCount() => _host.Grains.CountOf(nameof(IKeysGrain.ReadHashesAsync))
            + _host.Grains.CountOf(nameof(IKeysGrain.ReadChangedHashesAsync));
    }

    private Task<ApiAnswer> CreateAsync(string body) => _host.SendAsync("POST", "/key", body, Keys.Header(Keys.All));

    private async Task<int> StatusOfAsync(string path, string key) =>
        (await _host.SendAsync("GET", path, null, Keys.Header(key))).Status;
}
