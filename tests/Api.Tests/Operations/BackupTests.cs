using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Backups by REST.</summary>
public sealed class BackupTests(SharedHost host) : IClassFixture<SharedHost>
{
    [Fact]
    public void The_stand_in_of_a_repair_is_not_shown_as_restored_so_that_tm_does_not_resume_it()
    {
        var restored = new Core.Catalog.Route
        {
            Key = Core.Jobs.RouteKey.Of("shop", "hook"),
            WebhookUrl = "",
            IsPausedByRestore = true,
        };
        var standIn = restored with { Created = Core.Catalog.Route.CreatedAsStandIn };

        Assert.True(RouteMapper.RouteOf(restored).IsPausedByRestore);
        Assert.False(RouteMapper.RouteOf(standIn).IsPausedByRestore);
    }

    [Fact]
    public async Task A_page_of_a_backup_has_its_content_in_base64_and_the_cursor_of_the_next_one()
    {
        await using var source = await ApiHost.StartAsync();
        var job = await source.PutJobAsync("a");

        var pages = await ReadPagesAsync(source);

        var (jobs, routes) = (pages.Single(page => $"{page["kind"]}" == "jobs"), pages[^1]);
        var stored = await source.Cluster.Grains.Backups().ReadAsync("shop", (string?)pages[^2]["cursor"]);
        Assert.Equal(
            [
                "kind=\"routes\"", "count=1", $"offset={stored.Offset}", "due=[]",
                "active_routes=[{\"db\":\"shop\",\"id\":\"hook\"}]", "cursor=",
            ],
            routes.AsObject().Where(field => field.Key != "data")
                .Select(field => $"{field.Key}={field.Value?.ToJsonString()}"));
        Assert.Equal(stored.Data.ToArray(), Convert.FromBase64String((string)routes["data"]!));
        Assert.Equal((1, $"[{job.Json["trigger_time"]}]"), ((int)jobs["count"]!, jobs["due"]!.ToJsonString()));
    }

    [Fact]
    public async Task A_page_is_restored_with_the_wishes_of_its_request()
    {
        await using var source = await ApiHost.StartAsync();
        await using var target = await ApiHost.StartAsync();
        foreach (var id in (string[])["a", "b", "c", "d"])
        {
            await source.PutJobAsync(id);
        }

        await target.PutJobAsync("d", "2");
        var jobs = (await ReadPagesAsync(source)).Single(page => $"{page["kind"]}" == "jobs");

        var answer = await target.SendAsync("POST", "/restore", $$"""
            {"data":"{{jobs["data"]}}","offset":70,"expire_before":"2027-01-01T00:00:00Z","restore_cancelled":true,
             "db":"shop","stayed_stopped":true}
            """);

        Assert.Equal("""{"restored":3,"skipped":1}""", answer.Text);
        var page = Assert.Single(target.Grains.Received<RestoreSpec>());
        Assert.Equal(
            (70L, 1_798_761_600_000, true, "shop"),
            (page.Offset, page.ExpireBeforeMs, page.RestoresCancelled, page.Database));
    }

    [Theory]
    [InlineData("""{"data":"not base64"}""")]
    [InlineData("""{"data":7}""")]
    [InlineData("{}")]
    [InlineData("""{"data":"AQID","offset":null}""")]
    [InlineData("""{"offset":-1}""")]
    [InlineData("""{"offset":68719476737}""")]
    [InlineData("""{"offset":137170518015}""")]
    [InlineData("""{"offset":137170518015,"offset_verified":true}""")]
    [InlineData("""{"offset":9223372036854775807,"offset_verified":true}""")]
    [InlineData("""{"offset":0,"db":""}""")]
    [InlineData("""{"offset":0,"stayed_paused":[null]}""")]
    [InlineData("""{"offset":0,"stayed_paused":[{"db":"shop"}]}""")]
    [InlineData("""{"unknown":1}""")]
    [InlineData("[]")]
    public async Task A_malformed_page_is_refused(string body)
    {
        var answer = await host.Host.SendAsync("POST", "/restore", body);

        Assert.True(answer.Status == 400 && (string?)answer.Json["code"] == "E001", answer.Text);
    }

    private static async Task<List<JsonNode>> ReadPagesAsync(ApiHost source)
    {
        List<JsonNode> pages = [(await source.SendAsync("GET", "/backup?db=shop")).Json];
        while ((string?)pages[^1]["cursor"] is { } cursor)
        {
            pages.Add((await source.SendAsync("GET", "/backup?db=shop&cursor=" + cursor)).Json);
        }

        return pages;
    }
}
