using Microsoft.AspNetCore.Builder;
using static TimeMachine.Clients.Tests.MappedConsole.ConsoleApplication;

namespace TimeMachine.Clients.Tests.MappedConsole;

/// <summary>A mapped console beside the cache and the sign-in of its application.</summary>
public sealed class ConsoleSessionTests
{
    private const string OfBrowser = "Accept: text/html";

    [Fact]
    public async Task The_output_cache_stores_no_response()
    {
        await using var app = await StartAsync(map: web =>
        {
            web.UseOutputCache();
            web.MapTimeMachineConsole("/admin/jobs", "anybody");
        });
        await app.CallAsync(null, "GET job/shop");

        await app.StoreAsync("shop", "new");

        Assert.Single((await app.CallAsync(null, "GET job/shop")).Json["jobs"]!.AsArray());
    }

    [Fact]
    public async Task A_stranger_gets_only_the_script_that_keeps_a_link_and_then_the_challenge()
    {
        await using var app = await StartAsync();

        var first = await app.SendAsync(null, "GET /admin/jobs?file=console.js", null, OfBrowser);
        var second = await app.SendAsync(null, "GET /admin/jobs?at=%2Fjobs", null, OfBrowser);

        Assert.Matches("^<!doctype html><script>location.replace[^<]*</script>$", first.Body);
        Assert.Equal((401, ""), (second.Status, second.Body));
        Assert.Equal(401, (await app.CallAsync(null, "GET job/shop", null, OfBrowser)).Status);
        Assert.Equal(403, (await app.SendAsync(Customer, "GET /admin/jobs", null, OfBrowser)).Status);
    }

    [Fact]
    public async Task A_further_policy_covers_the_page_too()
    {
        await using var app = await StartAsync(
            map: web => web.MapTimeMachineConsole("/admin/jobs", "staff").RequireAuthorization("operators"));

        Assert.Equal(403, (await app.SendAsync(Viewer, "GET /admin/jobs")).Status);
        Assert.Equal(200, (await app.SendAsync(Operator, "GET /admin/jobs")).Status);
    }
}
