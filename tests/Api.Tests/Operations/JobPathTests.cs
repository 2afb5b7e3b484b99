using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Every change of one job takes the path of a create. As in a node, the REST interface has the node's
/// service. Its grains throw.</summary>
public sealed class JobPathTests : IAsyncLifetime
{
    private const string JobPattern = "/job/{db}/{collection}/{id}";
    private const string Job = """{"delay_ms":60000,"route":"hook","meta":2}""";
    private ApiHost _host = null!;

    private OneNode Node { get; } = new();

    /// <summary>All endpoints that change the job of their path, each with the rest of that path.</summary>
    private List<(Operation Operation, string Suffix)> Changes =>
    [
        .. from endpoint in _host.Endpoints.OfType<RouteEndpoint>()
           let operation = endpoint.Metadata.GetMetadata<Operation>()
           let path = endpoint.RoutePattern.RawText!
           where operation is { IsChange: true } && path.StartsWith(JobPattern, StringComparison.Ordinal)
           select (operation, path[JobPattern.Length..]),
    ];

    public async ValueTask InitializeAsync()
    {
        var jobs = new NodeJobs(Node.Memory.Node, new NodeServiceOptions { Node = new NodeSettings() }, Node.Clock);
        await Node.Grains.Routes("shop").CreateAsync(new() { Id = "hook", WebhookUrl = "https://shop.example/hook" });
        _host = await ApiHost.StartEmptyAsync(addMore: services => services.AddSingleton<IJobChanges>(jobs));
        _host.Grains.Fault = new InvalidOperationException("A change of one job must not call a grain.");
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        Node.Dispose();
    }

    [Fact]
    public async Task Each_change_needs_no_grain_and_is_the_same_request_in_a_gathering()
    {
        Assert.NotEmpty(Changes);
        foreach (var (operation, suffix) in Changes.Where(change => change.Operation.Method != "DELETE"))
        {
            await _host.PutJobAsync(operation.Id);

            var status = await SendBothAsync(ActionOf(suffix), operation.Id, "", operation.Body?.Example);

            Assert.InRange(status, 200, 409);
        }

        Assert.Equal(200, (await _host.SendAsync("DELETE", ApiHost.Collection + "/putJob")).Status);
    }

    [Fact]
    public async Task A_gathering_documents_each_change_and_has_its_scope_audit_and_metric()
    {
        var gathering = _host.Endpoints.SelectMany(endpoint => endpoint.Metadata.OfType<Operation>())
            .Single(operation => operation.IsGathering);
        var document = (await _host.SendAsync("GET", "/swagger/v1/swagger.json")).Json;

        var fields = document["components"]!["schemas"]!["GatheredCall"]!["properties"]!;

        var actions = fields["action"]!["enum"]!.AsArray().Select(word => (string?)word).OfType<string>();
        Assert.Equal(GatheredOperation.Actions.Keys, actions);
        foreach (var (operation, suffix) in Changes)
        {
            var gathered = operation.Method == "DELETE"
                ? GatheredOperation.Cancel
                : GatheredOperation.Actions[ActionOf(suffix)];
            Assert.Equal((operation.Id, operation.BodyType), (gathered.Id, gathered.BodyType));
            Assert.Equal((operation.Scope, operation.IsAudited), (gathering.Scope, gathering.IsAudited));
            Assert.All(operation.Query, parameter => Assert.NotNull(fields[parameter.Name]));
        }
    }

    [Theory]
    [InlineData("put", "new", "", Job, 201)]
    [InlineData("put", "new", "if_waiting=true", Job, 404)]
    [InlineData("put", "a", "if_waiting=true", Job, 200)]
    [InlineData("put", "a", "debounce=true&wait_max_ms=5", Job, 200)]
    [InlineData("put", "a", "debounce=true&wait_max_ms=-1", Job, 400)]
    [InlineData("put", "a", "debounce=true&if_waiting=true", Job, 400)]
    [InlineData("put", "a", "wait_max_ms=5", Job, 400)]
    [InlineData("put", "a", "", """{"id":"b","delay_ms":1,"route":"hook"}""", 400)]
    [InlineData("move", "a", "", "{}", 400)]
    [InlineData("move", "a", "", Job, 400)]
    [InlineData("run", "a\u0001", "", null, 400)]
    public async Task A_gathered_action_gets_the_response_of_its_repeat_as_a_single_request(
        string action, string id, string query, string? body, int status)
    {
        await _host.PutJobAsync("a");

        Assert.Equal(status, await SendBothAsync(action, id, query, body));
    }

    [Fact]
    public async Task A_gathered_debounce_keeps_its_longest_wait()
    {
        await SendBothAsync("put", "a", "debounce=true&wait_max_ms=5", Job);

        var job = Assert.Single(await Node.JobsAsync());
        Assert.Equal(Node.Clock.GetUtcNow().ToUnixTimeMilliseconds() + 5, job.TriggerTimeMs);
    }

    private static string ActionOf(string suffix) => suffix.Length == 0 ? "put" : suffix[1..];

    /// <summary>Sends a call in a gathering, and repeats it alone. A second effect would show as another version.
    /// </summary>
    private async Task<int> SendBothAsync(string action, string id, string query, string? body)
    {
        var call = new JsonObject
        {
            ["body"] = JsonNode.Parse(body ?? "null"),
            ["action"] = action,
            ["id"] = id,
            ["idempotency_key"] = "key",
        };
        foreach (var pair in query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=')))
        {
            call[pair[0]] = JsonNode.Parse(pair[1]);
        }

        var (method, suffix) = action == "put" ? ("PUT", "?" + query) : ("POST", "/" + action);
        var path = $"{ApiHost.Collection}/{Uri.EscapeDataString(id)}{suffix}";
        var gathered = await _host.SendAsync("POST", ApiHost.Collection + "/gather", $"[{call.ToJsonString()}]");
        var alone = await _host.SendAsync(method, path, body, ("Idempotency-Key", "key"));

        Assert.True(gathered.Status == 200, gathered.Text);
        var result = gathered.Json["results"]![0]!;
        Assert.Equal((alone.Status, $"{alone.Json}"), ((int)result["status"]!, $"{result["body"]}"));
        return alone.Status;
    }
}
