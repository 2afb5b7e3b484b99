using System.Text;
using TimeMachine.Grains.Delivery;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>What a route says about its requests, and what it cannot change.</summary>
public sealed class RequestTests : IDisposable
{
    private readonly SenderBench _bench = new();
    private readonly StreamRecipient _recipient = StreamRecipient.Answering();

    [Theory]
    [InlineData("", "/")]
    [InlineData("?a=b", "/?a=b")]
    [InlineData("/%41%7e/./b/../c%2Fd?sig=%2b%2B", "/%41%7e/./b/../c%2Fd?sig=%2b%2B")]
    [InlineData("/%zz|\"{}^`?x=[1]", "/%zz|\"{}^`?x=[1]")]
    [InlineData("/b\u00fc", "/b%C3%BC")]
    public async Task Path_and_query_go_out_as_written(string written, string sent)
    {
        await _bench.SendAsync(Url + written);

        Assert.StartsWith($"POST {sent} HTTP/1.1\r\n", Assert.Single(_recipient.Requests), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_route_sets_its_method_and_headers_and_none_that_frame_or_sign_the_request()
    {
        var route = SenderBench.RouteTo(Url + "/hook") with
        {
            Method = "PUT",
            Headers =
            [
                new("Authorization", "Bearer abc"), new("Content-Type", "application/cloudevents+json"),
                new("Host", "other"), new("content-length", "7"), new("Webhook-Id", "mine"),
                new("time-machine-fence", "1"),
                new("X-Split", "a\r\nX-Smuggled: b"), new("X Space", "a"),
            ],
        };

        await _bench.SendAsync(route);

        var request = Assert.Single(_recipient.Requests);
        var lines = request.Split("\r\n");
        Assert.StartsWith("PUT /hook HTTP/1.1\r\n", request, StringComparison.Ordinal);
        Assert.Contains("Authorization: Bearer abc", lines);
        Assert.Contains("Content-Type: application/cloudevents+json", lines);
        Assert.Contains($"Host: 127.0.0.1:{_recipient.Port}", lines);
        Assert.Contains("webhook-id: test_3_655360", lines);
        Assert.Single(lines, static line => line.StartsWith("content-", StringComparison.OrdinalIgnoreCase)
            && line.Contains("length", StringComparison.OrdinalIgnoreCase));
        Assert.DoesNotContain("application/json", request, StringComparison.Ordinal);
        Assert.DoesNotContain(lines, static line => line.StartsWith('X'));
    }

    [Fact]
    public async Task A_test_request_is_signed_and_tells_the_status()
    {
        var route = _bench.Seal.Seal(SenderBench.RouteTo(Url + "/hook") with { Secrets = [new byte[32]] });

        var result = await TestRequest.SendAsync(
            _bench.Sender,
            route,
            Encoding.UTF8.GetBytes("{\"test\":true}"),
            TimeProvider.System,
            TestContext.Current.CancellationToken);

        Assert.Equal((200, ""), (result.Status, result.Reason));
        var request = Assert.Single(_recipient.Requests);
        Assert.Contains("\r\nwebhook-signature: v1,", request, StringComparison.Ordinal);
        Assert.Contains("\r\nwebhook-id: test_4096_", request, StringComparison.Ordinal);
        Assert.EndsWith("{\"test\":true}", request, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _bench.Dispose();
        _recipient.Dispose();
    }

    private string Url => $"http://127.0.0.1:{_recipient.Port}";
}
