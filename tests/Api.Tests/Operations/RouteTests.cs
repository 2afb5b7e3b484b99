using System.Net;
using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>What the answers about routes are.</summary>
public sealed class RouteTests : IAsyncLifetime
{
    private const string Full = """
        {"id":"full","type":"REST","webhook_url":"https://a.example/x?y=1","mode":"at_most_once","timeout_ms":5000,
         "attempts_max":3,"backoff_initial_ms":10,"backoff_max_ms":20,"concurrency":4,"rate_per_s":5,"paused":true,
         "secrets":["whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"]}
        """;

    private const string AtMostOnceText =
        "A job ends with its first failure. While the recipient cannot be reached, a job is tried for 3 d.";

    private ApiHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ApiHost.StartAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_new_route_answers_201_the_same_again_200_and_another_409()
    {
        var created = await _host.SendAsync("POST", "/route/shop", Full);
        var again = await _host.SendAsync("POST", "/route/shop", Full);
        var other = await _host.SendAsync(
            "POST", "/route/shop", """{"id":"full","webhook_url":"https://b.example/"}""");

        Assert.Equal(201, created.Status);
        Assert.Equal(["status", "id", "version"], created.Json.AsObject().Select(field => field.Key));
        Assert.Equal($"\"{created.Version}\"", created.ETag);
        Assert.Equal((200, created.Version), (again.Status, again.Version));
        Assert.Equal((409, "E031"), (other.Status, other.Code));
    }

    [Fact]
    public async Task A_route_is_shown_with_all_that_it_is_but_its_secrets()
    {
        var created = await _host.SendAsync("POST", "/route/shop", Full);

        var route = await _host.SendAsync("GET", "/route/shop/full");

        Assert.Equal(created.ETag, route.ETag);
        AssertJson($$"""
            {"id":"full","db":"shop","type":"REST","webhook_url":"https://a.example/x?y=1","mode":"at_most_once",
             "timeout_ms":5000,"attempts_max":3,"backoff_initial_ms":10,"backoff_max_ms":20,"concurrency":4,
             "rate_per_s":5,"paused":true,"secret_count":1,"version":{{created.Version}},"retry_for_ms":259200000,
             "prefer_new":false,"method":"POST","gives_up":{"attempts":1,"after_ms":0,"after_low_ms":0,
             "after_high_ms":0,"text":"{{AtMostOnceText}}"}
            }
            """, route.Json);
    }

    [Fact]
    public async Task Put_replaces_a_route_but_its_pause_and_its_credentials()
    {
        var first = await _host.SendAsync("PUT", "/route/shop/full", Full);
        var second = await _host.SendAsync(
            "PUT", "/route/shop/full", """{"webhook_url":"https://a.example/b"}""", ("If-Match", first.ETag));
        var stale = await _host.SendAsync(
            "PUT", "/route/shop/full", """{"webhook_url":"https://c.example/"}""", ("If-Match", first.ETag));
        var route = (await _host.SendAsync("GET", "/route/shop/full")).Json;

        Assert.Equal((201, 200), (first.Status, second.Status));
        Assert.Equal((412, "E004"), (stale.Status, stale.Code));
        Assert.InRange((long)route["gives_up"]!["after_ms"]!, 259_200_000, 259_800_000);
        route.AsObject().Remove("gives_up");
        AssertJson($$"""
            {"id":"full","db":"shop","type":"REST","webhook_url":"https://a.example/b","mode":"at_least_once",
             "timeout_ms":10000,"attempts_max":1000,"backoff_initial_ms":1000,"backoff_max_ms":600000,"paused":true,
             "secret_count":1,"version":{{second.Version}},"retry_for_ms":259200000,"prefer_new":false,"method":"POST"}
            """, route);
    }

    [Fact]
    public async Task What_get_shows_of_a_route_can_be_sent_back()
    {
        var client = Certificates.ClientPem("shop");
        var full = new JsonObject
        {
            ["webhook_url"] = "https://a.example/",
            ["method"] = "PUT",
            ["retry_for_ms"] = 1_000,
            ["prefer_new"] = true,
            ["paused"] = true,
            ["headers"] = new JsonArray(new JsonObject { ["name"] = "X-Key", ["value"] = "v" }),
            ["authorities"] = Certificates.Pem("root"),
            ["client_certificate"] = client,
            ["secrets"] = new JsonArray("whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"),
        };
        await _host.SendAsync("PUT", "/route/shop/full", full.ToJsonString());
        var shown = (await _host.SendAsync("GET", "/route/shop/full")).Json;

        var answer = await _host.SendAsync("PUT", "/route/shop/full", shown.ToJsonString());

        var sent = _host.Grains.Received<RouteSpec>()[^1];
        var kept = (await _host.SendAsync("GET", "/route/shop/full")).Json;
        Assert.True(answer.Status == 200, answer.Text);
        AssertJson("""[{"name":"X-Key"}]""", shown["headers"]!);
        AssertJson(
            $$"""{"subject":"CN=shop","expires_at":{{Certificates.ExpiresAtMs}}}""", shown["client_certificate"]!);
        Assert.Equal(new RouteHeader("X-Key", null), sent.Headers!.Value.Single());
        Assert.Equal((true, 1), ((bool)kept["paused"]!, (int)kept["secret_count"]!));
        Assert.Equal(
            ("PUT", 1_000, true), ((string?)kept["method"], (int)kept["retry_for_ms"]!, (bool)kept["prefer_new"]!));
        shown["version"] = answer.Version;
        AssertJson(shown.ToJsonString(), kept);
    }

    [Fact]
    public async Task Patch_sends_on_the_fields_of_its_body_alone()
    {
        await _host.SendAsync("PUT", "/route/shop/full", Full);

        var patched = await _host.SendAsync("PATCH", "/route/shop/full", """{"timeout_ms":null}""");
        var none = await _host.SendAsync("PATCH", "/route/shop/none", """{"timeout_ms":1}""");
        var route = (await _host.SendAsync("GET", "/route/shop/full")).Json;

        Assert.Equal((200, 404), (patched.Status, none.Status));
        Assert.Equal((10_000, 3), ((int)route["timeout_ms"]!, (int)route["attempts_max"]!));
    }

    [Fact]
    public async Task A_test_sends_a_meta_or_an_empty_object()
    {
        _host.Cluster.Memory.Sender.Recipient = (_, _) =>
        {
            _host.Clock.Advance(TimeSpan.FromMilliseconds(3));
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.NoContent));
        };

        var tested = await _host.SendAsync("POST", "/route/shop/hook/test");
        _host.Clock.Advance(TimeSpan.FromSeconds(1));
        await _host.SendAsync("POST", "/route/shop/hook/test", """{"meta":{"a": 1}}""");

        AssertJson("""{"ms":3,"status":204}""", tested.Json);
        Assert.Equal(["{}", "{\"a\": 1}"], _host.Cluster.Memory.Sender.Log.Copy().Select(sent => sent.Meta));
    }

    [Fact]
    public async Task What_get_shows_of_a_database_can_be_sent_back()
    {
        const string limits = """{"routes_max":5,"allow_networks":["10.0.0.0/8","*.internal"],"jobs_max":7}""";
        var created = await _host.SendAsync("PUT", "/database/shop", limits);
        var shown = await _host.SendAsync("GET", "/database/shop");

        var again = await _host.SendAsync("PUT", "/database/shop", shown.Text, ("If-Match", shown.ETag));

        Assert.Equal((201, 200), (created.Status, again.Status));
        Assert.Equal(created.ETag, shown.ETag);
        Assert.Equal(5, (int)shown.Json["effective"]!["routes_max"]!);
        Assert.Equal("shop", (string?)(await _host.SendAsync("GET", "/database")).Json["databases"]![0]!["db"]);
    }

    [Fact]
    public void The_backoffs_that_are_compared_by_default_are_those_that_the_nodes_take()
    {
        var route = new Core.Catalog.Route { Key = RouteKey.Of("shop", "hook"), WebhookUrl = "https://a.example/" };

        Assert.Equal(
            (Limits.BackoffInitialMsDefault, Limits.BackoffMaxMsDefault), (route.BackoffInitialMs, route.BackoffMaxMs));
    }

    [Theory]
    [InlineData("\"backoff_initial_ms\":21,\"backoff_max_ms\":20", "at most backoff_max_ms, which is 20.")]
    [InlineData("\"backoff_initial_ms\":600001", "at most backoff_max_ms, which is 600000 by default.")]
    public async Task A_backoff_that_does_not_fit_the_other_is_told_what_that_is(string fields, string message)
    {
        var body = $$"""{"webhook_url":"https://a.example/",{{fields}}}""";

        var refused = await _host.SendAsync("PUT", "/route/shop/hook", body);

        Assert.Equal((400, "E001"), (refused.Status, refused.Code));
        Assert.EndsWith(" must be " + message, (string?)refused.Json["error"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_route_pauses_and_resumes()
    {
        var paused = await _host.SendAsync("POST", "/route/shop/hook/pause");
        var isPaused = (bool)(await _host.SendAsync("GET", "/route/shop/hook")).Json["paused"]!;
        var resumed = await _host.SendAsync("POST", "/route/shop/hook/resume");
        var isPausedStill = (bool)(await _host.SendAsync("GET", "/route/shop/hook")).Json["paused"]!;

        Assert.Equal((200, 200), (paused.Status, resumed.Status));
        Assert.Equal((true, false), (isPaused, isPausedStill));
    }

    [Fact]
    public async Task A_route_with_jobs_is_deleted_by_force_alone()
    {
        await _host.PutJobAsync("a");

        var refused = await _host.SendAsync("DELETE", "/route/shop/hook");
        var refusedToo = await _host.SendAsync("DELETE", "/route/shop/hook?force=false");
        var deleted = await _host.SendAsync("DELETE", "/route/shop/hook?force=true");
        var gone = await _host.SendAsync("GET", "/route/shop/hook");

        Assert.Equal((409, "E012", 1), (
            refused.Status, refused.Code, (int)refused.Json["details"]!["unfinished"]!));
        Assert.Equal(409, refusedToo.Status);
        Assert.Equal(200, deleted.Status);
        Assert.Equal((404, "E010"), (gone.Status, gone.Code));
    }

    [Fact]
    public async Task Routes_are_listed_by_id_and_database()
    {
        await _host.SendAsync("PUT", "/route/shop/a%2Fb", """{"webhook_url":"https://a.example/"}""");
        await _host.SendAsync("PUT", "/route/other/c", """{"webhook_url":"https://a.example/"}""");

        var list = (await _host.SendAsync("GET", "/route/shop")).Json;

        Assert.Equal(["a/b", "hook"], list["routes"]!.AsArray().Select(route => (string?)route!["id"]));
    }

    private static void AssertJson(string expected, JsonNode actual) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), actual), actual.ToJsonString());
}
