using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Rewrite;
using Microsoft.Extensions.Logging;
using static TimeMachine.Clients.Tests.MappedConsole.ConsoleApplication;

namespace TimeMachine.Clients.Tests.MappedConsole;

/// <summary>Who may use a mapped console, and from where.</summary>
public sealed class ConsoleAccessTests
{
    [Theory]
    [InlineData(null, 401)]
    [InlineData(Customer, 403)]
    public async Task A_user_who_does_not_meet_the_policy_gets_nothing(string? user, int status)
    {
        await using var app = await StartAsync();
        string[] paths =
            ["", "/", "?file=console.js", "/console.js", "/api/whoami", "/api/job/shop", "/api/event/shop", "/x"];

        foreach (var path in paths)
        {
            var reply = await app.SendAsync(user, "GET /admin/jobs" + path);

            Assert.Equal((status, ""), (reply.Status, reply.Body));
        }

        Assert.Empty(app.Forwarded);
    }

    [Fact]
    public async Task A_group_that_allows_anonymous_requests_does_not_open_the_console()
    {
        await using var app = await StartAsync(
            map: web => web.MapGroup("/admin").AllowAnonymous().MapTimeMachineConsole("/jobs", "staff"));

        Assert.Equal(401, (await app.CallAsync(null, "GET job/shop")).Status);
        Assert.Equal(200, (await app.CallAsync(Viewer, "GET job/shop")).Status);
    }

    [Fact]
    public async Task A_path_that_is_rewritten_after_the_authorization_does_not_open_the_console()
    {
        await using var app = await StartAsync(map: web =>
        {
            web.UseRewriter(new RewriteOptions().AddRewrite("^base/(.*)", "$1", skipRemainingRules: true));
            web.MapFallback(() => "The start page.");
            web.MapTimeMachineConsole("/admin/jobs", "staff");
        });

        Assert.Equal(401, (await app.SendAsync(null, "GET /base/admin/jobs/api/job/shop")).Status);
        Assert.Equal(403, (await app.SendAsync(Customer, "GET /base/admin/jobs/api/job/shop")).Status);
        Assert.Equal(200, (await app.SendAsync(Viewer, "GET /base/admin/jobs/api/job/shop")).Status);
    }

    [Theory]
    [InlineData("stuff", null)]
    [InlineData("staff", "stuff")]
    public async Task An_unknown_policy_stops_the_start(string policy, string? writePolicy)
    {
        await using var app = await CreateAsync();

        var error = Assert.Throws<InvalidOperationException>(
            () => app.App.MapTimeMachineConsole("/jobs", policy, new() { WritePolicy = writePolicy }));

        Assert.Contains("policy 'stuff'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData(" ", null)]
    [InlineData("staff", "")]
    public async Task A_policy_without_a_name_stops_the_start(string? policy, string? writePolicy)
    {
        await using var app = await CreateAsync();

        Assert.ThrowsAny<ArgumentException>(
            () => app.App.MapTimeMachineConsole("/jobs", policy!, new() { WritePolicy = writePolicy }));
    }

    [Fact]
    public async Task An_application_without_authorization_does_not_start()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Services.AddTimeMachine(options => options.Urls.Add("http://127.0.0.1:1"));
        await using var app = builder.Build();

        var error = Assert.Throws<InvalidOperationException>(() => app.MapTimeMachineConsole("/jobs", "staff"));

        Assert.Contains("AddAuthorizationBuilder", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Viewer, false, null, true)]
    [InlineData(Viewer, false, "operators", false)]
    [InlineData(Operator, false, "operators", true)]
    [InlineData(Operator, true, null, false)]
    [InlineData(Operator, true, "operators", false)]
    public async Task The_options_decide_who_may_change(string user, bool readOnly, string? writePolicy, bool may)
    {
        var options = new TimeMachineConsoleOptions { ReadOnly = readOnly, WritePolicy = writePolicy };
        await using var app = await StartAsync(map: web => web.MapTimeMachineConsole("/admin/jobs", "staff", options));
        await app.StoreAsync("shop", "a");

        var caller = await app.CallAsync(user, "GET whoami");
        var change = await app.CallAsync(user, "DELETE job/shop/mail/a");

        var scopes = may ? """["read:shop","write:shop","admin:shop"]""" : """["read:shop"]""";
        Assert.Equal($$"""{"name":"{{user}}","scopes":{{scopes}}}""", caller.Body);
        Assert.Equal(may ? 200 : 403, change.Status);
        Assert.Equal(!may, await app.HasAsync("shop", "a"));
    }

    [Fact]
    public async Task The_log_names_the_user_of_each_change()
    {
        await using var app = await StartAsync();
        var lines = new LogLines { LevelMin = LogLevel.Information };
        app.App.Services.GetRequiredService<ILoggerFactory>().AddProvider(lines);

        await app.CallAsync(Operator, "GET job/shop/mail/a");
        await app.CallAsync(Operator, "DELETE job/shop/mail/a");

        Assert.Equal(["The user operator sends DELETE /job/shop/mail/a from the console"], lines);
    }

    [Theory]
    [InlineData(false, "Sec-Fetch-Site: cross-site")]
    [InlineData(false, "Sec-Fetch-Site: same-site")]
    [InlineData(false, "Sec-Fetch-Site: cross-site", "Origin: http://shop.example")]
    [InlineData(false, "Origin: https://other.example")]
    [InlineData(false, "Origin: http://shop.example:8080")]
    [InlineData(false, "Origin: http://blog.shop.example")]
    [InlineData(false, "Origin: https://other.example", "X-Forwarded-Host: other.example")]
    [InlineData(false, "Origin: null")]
    [InlineData(true, "Origin: http://shop.example")]
    [InlineData(true, "Origin: https://shop.example")]
    [InlineData(true, "Sec-Fetch-Site: same-origin", "Origin: https://name-of-the-proxy.example")]
    public async Task Only_the_own_origin_may_use_a_session(bool isOwn, params string[] headers)
    {
        await using var app = await StartAsync();
        await app.StoreAsync("shop", "a");

        var read = await app.CallAsync(Operator, "GET job/shop", null, ["Host: shop.example", .. headers]);
        var change = await app.CallAsync(Operator, "DELETE job/shop/mail/a", null, ["Host: shop.example", .. headers]);

        Assert.Equal(isOwn ? (200, 200) : (403, 403), (read.Status, change.Status));
        Assert.Equal(!isOwn, await app.HasAsync("shop", "a"));
    }

    [Fact]
    public async Task A_link_from_another_site_opens_the_page_but_a_generous_cors_policy_opens_no_data()
    {
        await using var app = await StartAsync(map: web =>
        {
            web.UseCors(cors => cors.SetIsOriginAllowed(_ => true).AllowAnyMethod().AllowCredentials());
            web.MapTimeMachineConsole("/admin/jobs", "staff");
        });

        var page = await app.SendAsync(Operator, "GET /admin/jobs", null, "Sec-Fetch-Site: cross-site");
        var data = await app.CallAsync(Operator, "GET job/shop", null, "Origin: https://other.example");

        Assert.Equal((200, 403), (page.Status, data.Status));
        Assert.Contains("frame-ancestors 'none'", page.Headers, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/admin/jobs", "/admin/jobs")]
    [InlineData("/admin/jobs/", "/admin/jobs/")]
    [InlineData("/base/admin/jobs", "/proxy/base/admin/jobs")]
    public async Task The_page_finds_its_files_under_any_prefix(string arrivingPath, string browserPath)
    {
        await using var app = await StartAsync(map: web =>
        {
            web.UsePathBase("/base").UseAuthentication().UseAuthorization();
            web.MapTimeMachineConsole("/admin/jobs", "staff");
        });

        var page = await app.SendAsync(Viewer, "GET " + arrivingPath);

        var script = page.Body.Split("src=\"")[1].Split('"')[0];
        var found = new Uri(new Uri(app.Url + browserPath), script).PathAndQuery;
        Assert.Equal(browserPath + "?file=console.js", found);
        var file = await app.SendAsync(Viewer, $"GET {arrivingPath}{script}");
        Assert.Contains("text/javascript", file.Headers, StringComparison.Ordinal);
        Assert.Contains("data-mapped", page.Body, StringComparison.Ordinal);
        Assert.Equal(200, (await app.SendAsync(Viewer, $"GET {arrivingPath.TrimEnd('/')}/console.js")).Status);
    }
}
