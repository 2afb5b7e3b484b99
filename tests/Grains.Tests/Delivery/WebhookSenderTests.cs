using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Tests.Delivery;

public sealed class WebhookSenderTests : IDisposable
{
    private const string Asked = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    private static readonly RouteSeal Seal = new([new byte[32]]);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly WebhookSender _sender =
        SenderOf(new WebhookOptions { Cluster = "test", AllowLoopback = true, ConnectTimeoutMs = 60_000 });

    [Fact]
    public async Task The_request_is_what_the_documentation_says()
    {
        using var recipient = new RawRecipient(Manner.Answer);

        var result = await SendAsync(recipient.Url, "{\"a\": 1e400, \"a\": 2}", secret: new byte[32]);

        Assert.Equal((AttemptVerdict.Done, 200), (result.Verdict, result.HttpStatus));
        var request = Assert.Single(recipient.Requests);
        Assert.StartsWith("POST /hook HTTP/1.1\r\n", request, StringComparison.Ordinal);
        Assert.EndsWith("\r\n\r\n{\"a\": 1e400, \"a\": 2}", request, StringComparison.Ordinal);
        Assert.Contains("\r\nwebhook-id: test_3_655360_000000000000001f\r\n", request, StringComparison.Ordinal);
        Assert.Contains("\r\nwebhook-signature: v1,", request, StringComparison.Ordinal);
        Assert.Contains("\r\nTime-Machine-Job: a%2Fb%20%F0%9F%98%80\r\n", request, StringComparison.Ordinal);
        Assert.Contains("\r\nTime-Machine-Route: hook\r\n", request, StringComparison.Ordinal);
        Assert.Contains("\r\nTime-Machine-Attempt: 2\r\n", request, StringComparison.Ordinal);
        Assert.Contains("\r\nTime-Machine-Fence: 720896\r\n", request, StringComparison.Ordinal);
        Assert.Contains("\r\nTime-Machine-Trigger-Time: 1800000000000\r\n", request, StringComparison.Ordinal);
        Assert.Contains("\r\nContent-Type: application/json\r\n", request, StringComparison.Ordinal);
        Assert.DoesNotContain("traceparent", request, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("Expect", request, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("Accept-Encoding", request, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("HTTP/1.1 204 No Content\r\n\r\n", 204, 0)]
    [InlineData("HTTP/1.1 302 Found\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n", 302, 0)]
    [InlineData("HTTP/1.1 503 No\r\nRetry-After: 7\r\nContent-Length: 0\r\n\r\n", 503, 7_000)]
    [InlineData("HTTP/1.1 429 No\r\nRetry-After: 99999999\r\nContent-Length: 0\r\n\r\n", 429, 99_999_999_000)]
    [InlineData("HTTP/1.1 500 No\r\nRetry-After: Sun, 06 Nov 1994 08:49:37 GMT\r\nContent-Length: 0\r\n\r\n", 500, 0)]
    public async Task An_answer_is_told_as_it_is_and_never_followed(string answer, int status, long retryAfterMs)
    {
        using var recipient = new RawRecipient(Manner.Answer, answer);

        var result = await SendAsync(recipient.Url, "{}");

        Assert.Equal(status, result.HttpStatus);
        Assert.Equal(retryAfterMs, result.RetryAfterMs);
        Assert.Single(recipient.Requests);
    }

    [Fact]
    public async Task A_connection_that_breaks_is_told_and_nothing_is_written_again()
    {
        using var recipient = new RawRecipient(Manner.CloseRead);

        for (var attempt = 1; attempt <= 20; attempt++)
        {
            var result = await SendAsync(recipient.Url, "{\"n\":1}");

            Assert.Equal((AttemptVerdict.Unknown, AttemptError.Broken), (result.Verdict, result.Error));
            Assert.Equal(attempt, recipient.Connections);
        }
    }

    /// <summary>Whether the request arrived before the end of the connection is a race, and the report must say
    /// it.</summary>
    [Fact]
    public async Task A_recipient_that_closes_new_connections_gets_at_most_two_for_each_attempt()
    {
        using var recipient = new RawRecipient(Manner.CloseUnread);

        for (var attempt = 1; attempt <= 20; attempt++)
        {
            var result = await SendAsync(recipient.Url, "{\"n\":1}");

            Assert.Equal(result.WroteNothing ? AttemptError.ConnectClosed : AttemptError.Broken, result.Error);
            Assert.InRange(recipient.Connections, attempt, 2 * attempt);
        }
    }

    [Fact]
    public async Task A_connection_that_closes_behind_an_answer_never_makes_two_requests_of_one_attempt()
    {
        using var recipient = new RawRecipient(Manner.CloseBehind);
        var answered = 0;

        for (var attempt = 0; attempt < 100; attempt++)
        {
            var result = await SendAsync(recipient.Url, "{\"n\":1}");
            answered += result.Verdict == AttemptVerdict.Done ? 1 : 0;
            Assert.True(result.Verdict is AttemptVerdict.Done or AttemptVerdict.Unknown or AttemptVerdict.NotSent);
        }

        Assert.Equal(answered, recipient.Requests.Count);
    }

    [Fact]
    public async Task A_recipient_that_hangs_costs_the_routes_timeout()
    {
        using var recipient = new RawRecipient(Manner.Hang);
        var time = new ManualTime();
        using var bench = new SenderBench(time: time);

        var sending = SendAsync(recipient.Url, "{}", timeoutMs: 2_000, sender: bench.Sender);
        await recipient.First.WaitAsync(Patience, TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromSeconds(2));
        var result = await sending;

        Assert.Equal((AttemptVerdict.Unknown, AttemptError.Timeout), (result.Verdict, result.Error));
        Assert.Single(recipient.Requests);
    }

    [Fact]
    public async Task Where_nobody_listens_nothing_was_written()
    {
        // The port stays bound, so that no parallel test gets it.
        using var reserved = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        reserved.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        var result = await SendAsync($"http://{reserved.LocalEndPoint}/hook", "{}");

        Assert.Equal((AttemptError.ConnectRefused, true), (result.Error, result.WroteNothing));
    }

    [Fact]
    public async Task A_recipient_that_never_answers_the_tls_handshake_costs_the_time_to_connect()
    {
        using var sender = SenderOf(new WebhookOptions { AllowLoopback = true, ConnectTimeoutMs = 100 });
        using var recipient = new RawRecipient(Manner.Hang);
        var url = recipient.Url.Replace("http:", "https:", StringComparison.Ordinal);

        var result = await SendAsync(url, "{}", sender: sender);

        Assert.Equal((AttemptError.ConnectTimeout, true), (result.Error, result.WroteNothing));
        Assert.Empty(recipient.Requests);
    }

    [Fact]
    public async Task An_attempt_on_a_connection_that_was_there_is_known_to_have_written()
    {
        using var recipient = new RawRecipient(Manner.HangSecond);
        var time = new ManualTime();
        using var bench = new SenderBench(time: time);
        var first = await SendAsync(recipient.Url, "{}", sender: bench.Sender);

        var sending = SendAsync(recipient.Url, "{}", timeoutMs: 2_000, sender: bench.Sender);
        for (var poll = new Poll(); recipient.Requests.Count < 2;)
        {
            await poll.PauseAsync("The second request has not arrived.");
        }

        time.Advance(TimeSpan.FromSeconds(2));
        var second = await sending;

        Assert.Equal(AttemptVerdict.Done, first.Verdict);
        Assert.Equal((AttemptError.Timeout, false), (second.Error, second.WroteNothing));
        Assert.Equal((2, 1), (recipient.Requests.Count, recipient.Connections));
    }

    [Theory]
    [InlineData("http://127.0.0.1:9/")]
    [InlineData("file:///etc/passwd")]
    public async Task A_target_that_is_not_allowed_is_not_connected_to(string url)
    {
        using var strict = SenderOf(new WebhookOptions { Cluster = "test" });

        var result = await SendAsync(url, "{}", sender: strict);

        Assert.Equal((AttemptError.TargetForbidden, true), (result.Error, result.WroteNothing));
    }

    [Fact]
    public async Task An_endless_answer_is_not_read()
    {
        var answer = "HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n" + new string('x', 200_000);
        using var recipient = new RawRecipient(Manner.Answer, answer);

        var result = await SendAsync(recipient.Url, "{}");

        Assert.Equal((AttemptVerdict.Done, 200), (result.Verdict, result.HttpStatus));
    }

    [Fact]
    public async Task The_trace_that_asked_for_the_job_goes_on_at_the_recipient()
    {
        using var recipient = new RawRecipient(Manner.Answer);

        await SendAsync(recipient.Url, "{}", trace: Asked);

        var request = Assert.Single(recipient.Requests);
        Assert.Contains($"\r\ntraceparent: {Asked}\r\n", request, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_attempt_that_is_traced_is_a_span_of_its_own_in_that_trace()
    {
        var trace = ActivityTraceId.CreateFromString("11111111111111112222222222222222");
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == NodeTracing.SourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> asked) => asked.TraceId == trace
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        using var recipient = new RawRecipient(Manner.Answer);

        await SendAsync(recipient.Url, "{}", trace: $"00-{trace}-00f067aa0ba902b7-01");

        var span = Assert.Single(spans);
        Assert.Equal("00f067aa0ba902b7", span.ParentSpanId.ToString());
        Assert.Equal(ActivityStatusCode.Ok, span.Status);
        Assert.Equal(200, span.GetTagItem("http.response.status_code"));
        var request = Assert.Single(recipient.Requests);
        Assert.Contains($"\r\ntraceparent: 00-{trace}-{span.SpanId}-01\r\n", request, StringComparison.Ordinal);
    }

    public void Dispose() => _sender.Dispose();

    private static WebhookSender SenderOf(WebhookOptions options) =>
        new(
            options,
            new WebhookTargets(options, new(), new StubNames(), TimeProvider.System),
            Seal,
            TimeProvider.System,
            NullLogger<WebhookSender>.Instance);

    private Task<AttemptResult> SendAsync(
        string url, string body, int timeoutMs = 60_000, byte[]? secret = null, WebhookSender? sender = null,
        string? trace = null, string route = "hook")
    {
        var isTraced = TraceContext.TryParse(trace, out var asked);
        Assert.Equal(trace is not null, isTraced);
        var link = new OpenLink();
        var target = new Route
        {
            Key = RouteKey.Of("shop", route),
            WebhookUrl = url,
            TimeoutMs = timeoutMs,
            Secrets = secret is null ? [] : [secret],
        };
        var attempt = new SendRequest(
            GroupId.Of(new VNodeId(3)),
            new CommandNumber(11 << 16),
            JobKey.Of("shop", "orders", "a/b \U0001F600"),
            new CommandNumber(10 << 16),
            2,
            DeliveryMode.AtLeastOnce,
            Seal.Seal(target),
            new UnixMs(1_800_000_000_000),
            new UnixMs(1_800_000_000_000),
            new JobContent { Meta = Encoding.UTF8.GetBytes(body), Trace = asked },
            Salt: 0x1F);
        (sender ?? _sender).Send(attempt, link);
        return link.Ended.WaitAsync(Patience, TestContext.Current.CancellationToken);
    }
}
