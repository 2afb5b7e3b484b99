using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Backups by REST.</summary>
public sealed class BackupTests(SharedHost host) : IClassFixture<SharedHost>
{
    [Fact]
    public async Task A_page_of_a_backup_has_its_content_in_base64_and_the_cursor_of_the_next_one()
    {
        var first = await host.Host.SendAsync("GET", "/backup?db=shop");
        var last = await host.Host.SendAsync("GET", "/backup?db=shop&cursor=next");

        var fields = first.Json.AsObject().Select(field => $"{field.Key}={field.Value?.ToJsonString()}");
        Assert.Equal(
            [
                "kind=\"routes\"", "count=1", "offset=7", "due=[5]",
                "active_routes=[{\"db\":\"shop\",\"id\":\"hook\"}]", "data=\"AQID\"", "cursor=\"next\"",
            ],
            fields);
        Assert.Equal((200, null), (last.Status, (string?)last.Json["cursor"]));
    }

    [Fact]
    public async Task A_page_is_restored_with_the_wishes_of_its_request()
    {
        var answer = await host.Host.SendAsync("POST", "/restore", """
            {"data":"AQID","offset":7,"expire_before":"2027-01-01T00:00:00Z","restore_cancelled":true,"db":"shop"}
            """);

        Assert.Equal("""{"restored":3,"skipped":1}""", answer.Text);
        var page = Assert.Single(host.Host.Cluster.Backups.Restored);
        Assert.Equal(
            (7L, 1_798_761_600_000, true, "shop"),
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
}
