using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <summary>Three real nodes, so that queries also travel between nodes. Each test uses its own database.</summary>
public sealed class SearchCluster : RealCluster
{
    public const long HourMs = 3_600_000;

    /// <summary>A whole hour in the year 2100.</summary>
    public const long Later = 4_102_444_800_000;

    private int _keyCount;

    internal FaultyVNodes.Switches Faults { get; } = new();

    protected override int NodeCount => 3;

    /// <summary>Creates the routes "hook", which works, and "broken", which gives its jobs up at once.</summary>
    internal async Task CreateRoutesAsync(string db)
    {
        await OkAsync("PUT", $"/route/{db}/hook", $$"""{"webhook_url":"{{Webhook}}"}""");
        await OkAsync("PUT", $"/route/{db}/broken", """{"webhook_url":"http://127.0.0.1:1/","retry_for_ms":1}""");
    }

    /// <summary>Creates a job. Its name is <c>database/collection/id</c>, and its meta is that name.</summary>
    internal Task<JsonNode> PutAsync(string name, long dueMs = Later, string route = "hook", string tags = "null") =>
        OkAsync(
            "PUT",
            $"/job/{name}",
            $$"""{"trigger_time":{{dueMs}},"route":"{{route}}","meta":"{{name}}","tags":{{tags}}}""");

    internal Task<JsonNode> GetAsync(string path) => OkAsync("GET", path);

    /// <summary>Sends a request that must succeed. A change gets a key, because it may be repeated.</summary>
    internal async Task<JsonNode> OkAsync(string method, string path, string? body = null)
    {
        var answer = await SendAsync(method, path, body, method == "GET" ? [] : [NewKey()]);
        Assert.True(answer.Status is 200 or 201, $"{method} {path}: {answer.Text}");
        return answer.Json;
    }

    /// <summary>Reads all pages of a list. The path must have a query.</summary>
    internal async Task<List<JsonNode>> ListAsync(string path, string itemsName)
    {
        var items = new List<JsonNode>();
        var separator = path.EndsWith('?') ? "" : "&";
        string? cursor = null;
        do
        {
            var page = await GetAsync(cursor is null ? path : $"{path}{separator}cursor={cursor}");
            items.AddRange(page[itemsName]!.AsArray()!);
            cursor = (string?)page["cursor"];
        }
        while (cursor is not null);

        return items;
    }

    /// <summary>Returns the ids of the jobs that a search finds, with spaces between.</summary>
    internal async Task<string> FindAsync(string db, string query = "") =>
        string.Join(' ', (await ListAsync($"/job/{db}?{query}", "jobs")).Select(job => (string?)job["id"]));

    protected override void Configure(IServiceCollection node) => node.AddSingleton<IVNodes>(
        services => new FaultyVNodes(ActivatorUtilities.CreateInstance<RoutedVNodes>(services), Faults));

    private (string, string) NewKey() => ("Idempotency-Key", $"{Interlocked.Increment(ref _keyCount)}");
}
