using System.Text;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Silo.Tests.OrleansClient;

/// <summary>The limits of the grain that carries REST requests.</summary>
[Extended]
[Collection(GatewayGroup.Name)]
public sealed class RestGrainTests(GatewayCluster cluster)
{
    [Theory]
    [InlineData("/metrics", 404)]
    [InlineData("/swagger/v1/swagger.json", 404)]
    [InlineData("/errors/E018", 200)]
    [InlineData("/cluster", 403)]
    [InlineData("/route/%zz", 400)]
    public async Task Only_the_operations_and_the_error_pages_are_served(string target, int status)
    {
        await using var app = new GatewayApplication(cluster.Gateways[2..], GatewayCluster.ReaderKey);
        await app.StartAsync();

        var reply = await SendAsync(app, new("GET", target, new() { ["Authorization"] = Bearer }, []));

        Assert.Equal(status, reply.Status);
    }

    [Fact]
    public async Task A_request_that_the_HTTP_port_would_not_parse_is_refused()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        await app.StartAsync();
        var valid = new RestMessage("GET", "/livez", [], []);
        RestMessage?[] invalid =
        [
            null, valid with { Target = "livez" }, valid with { Target = "/" + new string('a', 40_000) },
            valid with { Headers = new() { ["User-Agent"] = "a\nb" } }, valid with { Body = null! },
        ];

        var replies = await Task.WhenAll(invalid.Select(request => SendAsync(app, request!)));

        Assert.All(replies, static reply => Assert.Equal(ErrorCodes.InvalidRequest, reply.Error?.Code));
    }

    [Fact]
    public async Task A_stream_of_events_ends_after_its_first_message()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        await app.StartAsync();

        var request = new RestMessage("GET", $"/event/{app.Database}", new() { ["Accept"] = "text/event-stream" }, []);
        var reply = await SendAsync(app, request);
        for (var poll = new Poll(); reply.Status == 503; reply = await SendAsync(app, request))
        {
            await poll.PauseAsync("The node is unavailable.");
        }

        Assert.Matches("^id: [^\n]+\n\n$", Encoding.UTF8.GetString(reply.Body));
    }

    /// <summary>A header must not replace the key of the connection.</summary>
    private static string Bearer => $"Bearer {GatewayCluster.Key}";

    private static Task<RestReply> SendAsync(GatewayApplication app, RestMessage request) =>
        app.Grains.GetGrain<IRestGrain>("0").SendAsync(request, TestContext.Current.CancellationToken);
}
