using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Clients.Tests.Client;
using static TimeMachine.Clients.Tests.Client.ScriptedNodes;
using static TimeMachine.Clients.Tests.MappedConsole.ConsoleApplication;

namespace TimeMachine.Clients.Tests.MappedConsole;

/// <summary>What passes between the browser and the nodes, also while nodes fail.</summary>
public sealed class ConsoleForwardingTests
{
    private const string Redrive = "POST job/shop/mail/a/redrive";

    [Fact]
    public async Task A_node_gets_the_key_and_nothing_of_the_session()
    {
        await using var app = await StartAsync();

        await app.CallAsync(
            Operator, Redrive, null, "Authorization: Bearer session", "X-Other: session", "Idempotency-Key: click-1");

        var headers = Assert.Single(app.Forwarded).Headers;
        Assert.Equal($"Bearer {Key}", headers.Authorization!.ToString());
        Assert.Equal(["click-1"], headers.GetValues("Idempotency-Key"));
        Assert.DoesNotMatch($"session|{Operator}|Cookie", headers.ToString());
    }

    [Fact]
    public async Task The_browser_gets_the_date_and_no_other_header_of_a_node()
    {
        using var nodes = new ScriptedNodes(() =>
        {
            var content = new StringContent("<script></script>", Encoding.UTF8, "text/html");
            var response = new HttpResponseMessage(HttpStatusCode.Created) { Content = content };
            response.Headers.Date = new DateTimeOffset(2031, 1, 1, 0, 0, 0, TimeSpan.Zero);
            response.Headers.Add("Set-Cookie", "user=of-the-node");
            response.Headers.Add("X-Echo", Key);
            return response;
        });
        await using var app = await StartAsync(options => options.Handler = nodes);

        var reply = await app.CallAsync(Operator, Redrive);

        Assert.Equal(201, reply.Status);
        Assert.DoesNotMatch($"Cookie|html|{Key}", reply.Headers);
        Assert.All(
            (string[])["01 Jan 2031", "no-store", "nosniff"],
            text => Assert.Contains(text, reply.Headers, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_edit_keeps_its_bytes_and_its_precondition()
    {
        await using var app = await StartAsync();
        await app.StoreAsync("shop", "a");
        var version = (long)(await app.CallAsync(Operator, "GET job/shop/mail/a")).Json["version"]!;
        const string Meta = """{"amount":12345678901234567890.10, "name":"ü"}""";
        const string Job = $$"""{"route":"mail","delay_ms":1000,"meta":{{Meta}}}""";

        var edit = await app.CallAsync(Operator, "PUT job/shop/mail/a", Job, $"If-Match: \"{version}\"");
        var stale = await app.CallAsync(Operator, "PUT job/shop/mail/a", Job, $"If-Match: \"{version}\"");

        Assert.Equal((200, 412, "E004"), (edit.Status, stale.Status, stale.Code));
        Assert.Equal((long)edit.Json["version"]!, (long)stale.Json["details"]!["version"]!);
        Assert.Contains(Meta, (await app.CallAsync(Viewer, "GET job/shop/mail/a")).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("If-Match: *")]
    [InlineData("If-Match: \"1\", \"2\"")]
    [InlineData("If-None-Match: \"1\"")]
    [InlineData("Idempotency-Key: a\tb")]
    public async Task A_condition_that_cannot_be_passed_on_is_refused(string header)
    {
        await using var app = await StartAsync();

        var reply = await app.CallAsync(Operator, Redrive, null, header);

        Assert.Equal((400, "E001"), (reply.Status, reply.Code));
        Assert.Empty(app.Forwarded);
    }

    [Theory]
    [InlineData(512 * 1024, 1)]
    [InlineData((512 * 1024) + 1, 0)]
    public async Task A_body_has_the_limit_of_a_node(int length, int forwardedCount)
    {
        await using var app = await StartAsync();

        var reply = await app.CallAsync(Operator, "POST job/shop/mail", new string(' ', length));

        Assert.Equal(forwardedCount, app.Forwarded.Count);
        Assert.Equal(forwardedCount == 0 ? 413 : 400, reply.Status);
    }

    [Fact]
    public async Task A_change_whose_node_fails_goes_to_the_next_one_with_the_same_key()
    {
        using var nodes = new ScriptedNodes(IsDown, Breaks, Responds(200, Change));
        await using var app = await StartWithThreeAsync(nodes);

        var reply = await app.CallAsync(Operator, Redrive);

        Assert.Equal((200, Change), (reply.Status, reply.Body));
        Assert.Equal(3, nodes.Seen.DistinctBy(request => request.Url.Authority).Count());
        Assert.Single(nodes.Seen.DistinctBy(request => request.Headers["Idempotency-Key"]));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task An_outage_is_reported_after_one_try_of_each_node(int retryForSeconds)
    {
        using var nodes = new ScriptedNodes(IsDown);
        await using var app = await StartWithThreeAsync(nodes, retryForSeconds);

        var reply = await app.CallAsync(Viewer, "GET job/shop");

        Assert.Equal((502, 3), (reply.Status, nodes.Seen.Count));
        Assert.Contains("did not respond", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_that_may_have_been_made_is_not_reported_as_refused()
    {
        using var nodes = new ScriptedNodes(Breaks, Refuses(503, "E018"));
        await using var app = await StartWithThreeAsync(nodes);

        var reply = await app.CallAsync(Operator, Redrive);

        Assert.Equal((503, "E017"), (reply.Status, reply.Code));
    }

    [Fact]
    public async Task The_test_of_a_route_is_not_sent_twice()
    {
        using var nodes = new ScriptedNodes(Breaks);
        await using var app = await StartWithThreeAsync(nodes);

        await app.CallAsync(Operator, "POST route/shop/mail/test");

        Assert.Single(nodes.Seen);
    }

    [Fact]
    public async Task A_refused_key_does_not_look_like_the_end_of_the_session()
    {
        using var nodes = new ScriptedNodes(Responds(401, $$"""{"error":"{{Key}} is unknown.","code":"E024"}"""));
        await using var app = await StartAsync(options => options.Handler = nodes);

        var reply = await app.CallAsync(Viewer, "GET job/shop");

        Assert.Equal(502, reply.Status);
        Assert.DoesNotContain(Key, reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_application_with_tokens_sends_its_token()
    {
        await using var app = await StartAsync(options =>
        {
            options.ApiKey = null;
            options.TokenProvider = _ => Task.FromResult("a.b.c");
        });

        await app.CallAsync(Viewer, "GET job/shop", null, "Authorization: Bearer session");

        Assert.Equal("Bearer a.b.c", Assert.Single(app.Forwarded).Headers.Authorization!.ToString());
    }

    [Fact]
    public async Task Events_of_the_database_arrive_while_the_stream_is_open_and_it_ends_after_a_minute()
    {
        var time = new FakeTimeProvider();
        await using var app = await StartAsync(options =>
        {
            options.RetryClock = time;
            options.TryTimeout = TimeSpan.FromSeconds(10);
        });
        using var events = await OpenEventsAsync(app);

        time.Advance(TimeSpan.FromSeconds(59));
        await app.StoreAsync("bank", "of-the-bank");
        await app.StoreAsync("shop", "of-the-shop");
        var text = "";
        while (!text.Contains("of-the-shop", StringComparison.Ordinal))
        {
            text += await events.ReadLineAsync() ?? throw new EndOfStreamException();
        }

        time.Advance(TimeSpan.FromSeconds(1));
        text += await events.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(3));
        Assert.DoesNotContain("of-the-bank", text, StringComparison.Ordinal);
        Assert.Single(app.Forwarded);
    }

    [Fact]
    public async Task A_stream_ends_when_the_application_begins_to_stop()
    {
        await using var app = await StartAsync(options => options.RetryClock = new FakeTimeProvider());
        using var events = await OpenEventsAsync(app);

        app.App.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.DoesNotContain("event:", await events.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(3)));
    }

    private static Task<ConsoleApplication> StartWithThreeAsync(ScriptedNodes nodes, int retryForSeconds = 30) =>
        StartAsync(options =>
        {
            options.Urls.Add("http://b");
            options.Urls.Add("http://c");
            options.Handler = nodes;
            options.RetryFor = TimeSpan.FromSeconds(retryForSeconds);
            options.RetryClock = nodes.Time;
            options.TryTimeout = TimeSpan.FromHours(1);
        });

    private static async Task<StreamReader> OpenEventsAsync(ConsoleApplication app)
    {
        using var request = app.RequestOf(Viewer, "GET", "/admin/jobs/api/event/shop");
        var response = await app.OpenAsync(request);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType!.MediaType);
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }
}
