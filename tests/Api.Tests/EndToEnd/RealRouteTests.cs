using System.Text.Json.Nodes;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <summary>Routes and databases on a real node.</summary>
public sealed class RealRouteTests(RealCluster cluster) : IClassFixture<RealCluster>
{
    private const string Secret = "whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    [Fact]
    public async Task A_route_that_is_read_edited_and_put_back_keeps_its_credentials_and_its_pause()
    {
        const string path = "/route/shop/kept";
        await cluster.SendAsync("PUT", path, $$"""
            {"webhook_url":"{{cluster.Webhook}}","paused":true,"secrets":["{{Secret}}"],
             "headers":[{"name":"X-Api-Key","value":"kept-value"}]}
            """);
        var shown = (await cluster.SendAsync("GET", path)).Json;
        shown["timeout_ms"] = 4_000;

        var put = await cluster.SendAsync("PUT", path, shown.ToJsonString());
        var urlAlone = await cluster.SendAsync("PUT", path, $$"""{"webhook_url":"{{cluster.Webhook}}"}""");

        Assert.True((put.Status, urlAlone.Status) == (200, 200), put.Text + urlAlone.Text);
        var kept = (await cluster.SendAsync("GET", path)).Json;
        Assert.Equal((true, 1), ((bool)kept["paused"]!, (int)kept["secret_count"]!));
        var tested = await cluster.SendAsync("POST", path + "/test", """{"meta":"kept"}""");
        Assert.True((int?)tested.Json["status"] == 200, tested.Text);
        var request = cluster.Requests.Last(text => text.EndsWith("\"kept\"", StringComparison.Ordinal));
        Assert.Contains("X-Api-Key: kept-value", request, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("webhook-signature: v1,", request, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("PUT", "http://127.0.0.1:10/", "", "headers and secrets")]
    [InlineData("PATCH", "http://127.0.0.2:9/", "", "headers and secrets")]
    [InlineData("PATCH", "https://127.0.0.1:9/", ""","secrets":[]""", "headers")]
    [InlineData("PUT", "http://127.0.0.2:9/", ""","secrets":[],"headers":[{"name":"X-Key"}]""", "headers")]
    [InlineData("PUT", "http://127.0.0.2:9/", $$""","secrets":["{{Secret}}",null],"headers":[]""", "secrets")]
    [InlineData("PUT", "http://127.0.0.2:9/", ""","secrets":[],"headers":[{"name":"X-Key","value":"b"}]""", null)]
    [InlineData("PATCH", "http://127.0.0.2:9/", $$""","secrets":["{{Secret}}"],"headers":[]""", null)]
    [InlineData("PUT", "HTTP://127.0.0.1:9/other?path", "", null)]
    public async Task Stored_credentials_do_not_follow_a_route_to_another_origin(
        string method, string url, string more, string? carried)
    {
        const string path = "/route/shop/moved";
        await cluster.SendAsync("PUT", path, WithCredentials("http://127.0.0.1:9/"));

        var moved = await cluster.SendAsync(method, path, $$"""{"webhook_url":"{{url}}"{{more}}}""");

        Assert.True(moved.Status == (carried is null ? 200 : 400), moved.Text);
        Assert.Contains(carried is null ? "" : $"the stored {carried}.", moved.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_that_races_with_new_credentials_never_takes_them_along()
    {
        const string first = "http://127.0.0.1:9/";
        for (var round = 0; round < 20; round++)
        {
            var path = $"/route/shop/race{round}";
            await cluster.SendAsync("PUT", path, $$"""{"webhook_url":"{{first}}"}""");

            await Task.WhenAll(
                cluster.SendAsync("PUT", path, WithCredentials(first)),
                cluster.SendAsync("PATCH", path, """{"webhook_url":"http://127.0.0.2:9/"}"""));

            Assert.Equal(first, (string?)(await cluster.SendAsync("GET", path)).Json["webhook_url"]);
        }
    }

    [Fact]
    public async Task Many_puts_of_one_route_at_the_same_time_all_succeed()
    {
        var puts = await Task.WhenAll(Enumerable.Range(1, 32).Select(number => cluster.SendAsync(
            "PUT", "/route/shop/crowded", $$"""{"webhook_url":"{{cluster.Webhook}}","timeout_ms":{{number}}}""")));

        Assert.Equal([.. Enumerable.Repeat(200, 31), 201], puts.Select(put => put.Status).Order());
    }

    [Fact]
    public async Task A_route_can_replace_the_media_type_of_its_requests()
    {
        const string path = "/route/shop/events";
        var put = await cluster.SendAsync("PUT", path, $$"""
            {"webhook_url":"{{cluster.Webhook}}",
             "headers":[{"name":"Content-Type","value":"application/cloudevents+json"}]}
            """);

        var tested = await cluster.SendAsync("POST", path + "/test", """{"meta":"event"}""");

        Assert.True((put.Status, (int?)tested.Json["status"]) == (201, 200), put.Text + tested.Text);
        var request = cluster.Requests.Last(text => text.EndsWith("\"event\"", StringComparison.Ordinal));
        var type = request.Split("\r\n").Single(
            line => line.StartsWith("Content-Type:", StringComparison.OrdinalIgnoreCase));
        Assert.Equal("Content-Type: application/cloudevents+json", type);
    }

    [Fact]
    public async Task Patches_of_different_fields_at_the_same_time_all_survive()
    {
        const string path = "/route/shop/patched";
        await cluster.SendAsync("PUT", path, $$"""{"webhook_url":"{{cluster.Webhook}}"}""");
        string[] patches =
        [
            """{"timeout_ms":1234}""", """{"attempts_max":12}""", """{"retry_for_ms":5678}""", """{"concurrency":9}""",
            """{"paused":true}""", """{"method":"PUT"}""",
        ];

        var answers = await Task.WhenAll(patches.Select(patch => cluster.SendAsync("PATCH", path, patch)));

        Assert.All(answers, answer => Assert.Equal(200, answer.Status));
        var route = (await cluster.SendAsync("GET", path)).Json;
        Assert.All(patches.Select(patch => JsonNode.Parse(patch)!.AsObject().Single()), field =>
            Assert.True(JsonNode.DeepEquals(field.Value, route[field.Key]), route.ToJsonString()));
    }

    [Fact]
    public async Task A_value_that_is_not_there_is_refused_by_the_field()
    {
        const string path = "/route/shop/explained";
        await cluster.SendAsync("PUT", path, $$"""{"webhook_url":"{{cluster.Webhook}}"}""");

        var header = await cluster.SendAsync("PATCH", path, """{"headers":[{"name":"X-None"}]}""");
        var backoff = await cluster.SendAsync("PATCH", path, """{"backoff_max_ms":1}""");

        Assert.Equal((400, "headers"), (header.Status, (string?)header.Json["details"]!["field"]));
        Assert.Equal((400, "backoff_initial_ms"), (backoff.Status, (string?)backoff.Json["details"]!["field"]));
    }

    [Fact]
    public async Task A_private_address_is_refused_with_its_setting_and_an_unknown_name_is_taken_with_a_warning()
    {
        var refused = await cluster.SendAsync("PUT", "/route/shop/private", """{"webhook_url":"http://10.0.0.5/"}""");
        var taken = await cluster.SendAsync("PUT", "/route/shop/later", """{"webhook_url":"http://later.invalid/"}""");

        Assert.Equal((400, "E001"), (refused.Status, refused.Code));
        Assert.Contains("AllowNetworks", (string)refused.Json["error"]!, StringComparison.Ordinal);
        Assert.True(taken.Status == 201 && (string?)taken.Json["warning"] is { Length: > 0 }, taken.Text);
    }

    [Fact]
    public async Task Limits_of_a_database_hold_at_once_and_stop_no_other_database()
    {
        var route = $$"""{"webhook_url":"{{cluster.Webhook}}"}""";
        const string job = """{"delay_ms":3600000,"route":"a","meta":1}""";
        await cluster.SendAsync("PUT", "/database/small", """{"routes_max":1,"jobs_max":2}""");
        var first = await cluster.SendAsync("PUT", "/route/small/a", route);
        var second = await cluster.SendAsync("PUT", "/route/small/b", route);
        var other = await cluster.SendAsync("PUT", "/route/large/b", route);

        var codes = new List<string?>();
        for (var i = 0; i < 4; i++)
        {
            codes.Add((await cluster.SendAsync("PUT", $"/job/small/jobs/{i}", job)).Code);
        }

        Assert.Equal((201, 507, 201), (first.Status, second.Status, other.Status));
        Assert.Equal("E050", second.Code);
        Assert.Contains("PUT all of it", (string?)second.Json["error"], StringComparison.Ordinal);
        Assert.Equal([null, null, "E051", "E051"], codes);
        var database = (await cluster.SendAsync("GET", "/database/small")).Json;
        Assert.Equal((1, 2), ((int)database["usage"]!["routes"]!, (int)database["usage"]!["jobs"]!));
        Assert.Equal(1, (int)database["effective"]!["routes_max"]!);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Every_route_is_on_one_page_of_its_database(int limit)
    {
        string[] ids = ["a", "a b", "a/b", "b", "ü", "😀"];
        foreach (var id in ids)
        {
            await cluster.SendAsync(
                "PUT", "/route/pages/" + Uri.EscapeDataString(id), $$"""{"webhook_url":"{{cluster.Webhook}}"}""");
        }

        await cluster.SendAsync("PUT", "/route/pages2/next", $$"""{"webhook_url":"{{cluster.Webhook}}"}""");

        var routes = await ReadPagesAsync("/route/pages", "routes", limit);

        Assert.Equal(ids, routes.Select(route => (string?)route["id"]));
    }

    [Fact]
    public async Task Every_database_is_on_one_page()
    {
        string[] names = ["listed-1", "listed-2", "listed-3", "listed-ü"];
        foreach (var name in names)
        {
            await cluster.SendAsync("PUT", "/database/" + Uri.EscapeDataString(name), """{"routes_max":1}""");
        }

        var databases = await ReadPagesAsync("/database", "databases", limit: 2);

        var listed = databases.Select(database => (string)database["db"]!).ToList();
        Assert.Equal(names, listed.Where(name => name.StartsWith("listed-", StringComparison.Ordinal)));
        Assert.Equal(listed.Count, listed.Distinct().Count());
    }

    [Fact]
    public async Task A_cursor_that_no_page_gave_is_refused()
    {
        foreach (var path in (string[])["/route/shop", "/database"])
        {
            var refused = await cluster.SendAsync("GET", path + "?cursor=!");

            Assert.Equal((400, "cursor"), (refused.Status, refused.Field));
        }
    }

    [Fact]
    public async Task Databases_that_limit_bodies_can_be_read_alone()
    {
        await cluster.SendAsync("PUT", "/database/bodies", """{"request_bytes_max":1048576}""");
        await cluster.SendAsync("PUT", "/database/bodies-not", """{"routes_max":1}""");

        var page = await cluster.Databases.ListAsync(new PageQuery(), limitsBodies: true);

        Assert.Equal("bodies", Assert.Single(page.Databases).Record.Name);
    }

    [Fact]
    public async Task A_limit_above_the_highest_one_of_the_settings_is_refused_with_the_setting()
    {
        var refused = await cluster.SendAsync("PUT", "/database/huge", """{"routes_max":1000001}""");

        Assert.Equal((400, "E001"), (refused.Status, refused.Code));
        Assert.Contains("DatabaseMaxima:RoutesMax", (string)refused.Json["error"]!, StringComparison.Ordinal);
    }
    private async Task<List<JsonNode>> ReadPagesAsync(string path, string field, int limit)
    {
        var found = new List<JsonNode>();
        var cursor = "";
        do
        {
            var page = await cluster.SendAsync("GET", $"{path}?limit={limit}{cursor}");
            Assert.True(page.Status == 200, page.Text);
            var entries = page.Json[field]!.AsArray();
            Assert.InRange(entries.Count, 1, limit);
            found.AddRange(entries.Select(entry => entry!));
            cursor = (string?)page.Json["cursor"] is { } next ? "&cursor=" + next : null;
        }
        while (cursor is not null);

        return found;
    }

    private static string WithCredentials(string url) =>
        $$"""{"webhook_url":"{{url}}","secrets":["{{Secret}}"],"headers":[{"name":"X-Key","value":"a"}]}""";
}
