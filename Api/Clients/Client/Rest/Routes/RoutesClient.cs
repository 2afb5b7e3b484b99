using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>The operations on the routes of one database. Changes and tests need the scope <c>admin</c>.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails.</remarks>
public sealed class RoutesClient
{
    /// <summary>A change is acknowledged only when all nodes have it, or are known to be down.</summary>
    internal static readonly TimeSpan ExtraTime = TimeSpan.FromSeconds(20);

    /// <summary>A test waits for the recipient for up to the longest timeout of a route.</summary>
    private static readonly TimeSpan TestTime = TimeSpan.FromSeconds(60);

    private readonly TimeMachineClient _client;
    private readonly string _path;

    internal RoutesClient(TimeMachineClient client, string database) =>
        (_client, _path) = (client, RestPath.Of("route", database));

    /// <summary>Creates or replaces a route.</summary>
    public Task<RouteChange> PutAsync(string id, RouteSpec route, CancellationToken cancellationToken = default) =>
        PutAsync(id, route, options: null, cancellationToken);

    /// <summary>Creates or replaces a route if the conditions of <paramref name="options"/> hold.</summary>
    public Task<RouteChange> PutAsync(
        string id, RouteSpec route, ChangeOptions? options, CancellationToken cancellationToken = default)
    {
        var request = new RestRequest(HttpMethod.Put, PathOf(id), JsonOf(route).ToJsonString()) { Options = options };
        return ChangeAsync(request, cancellationToken);
    }

    /// <summary>Changes some fields of a route.</summary>
    /// <param name="id">The route's id.</param>
    /// <param name="patch">The new values, such as <c>RouteSpec.Unchanged with { Concurrency = 4 }</c>. A property that
    /// is null, and an empty address, keep their values.</param>
    /// <param name="reset">The fields that return to their defaults, by their names in REST.</param>
    /// <param name="options">The conditions of the change.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<RouteChange> PatchAsync(
        string id,
        RouteSpec patch,
        IEnumerable<string>? reset = null,
        ChangeOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        var json = JsonOf(patch);
        if (patch is { WebhookUrl: "", Type: not "pull" })
        {
            json.Remove("webhook_url");
        }

        foreach (var name in reset ?? [])
        {
            json[name] = null;
        }

        var request = new RestRequest(HttpMethod.Patch, PathOf(id), json.ToJsonString()) { Options = options };
        return ChangeAsync(request, cancellationToken);
    }

    /// <summary>Reads a route; null if none has this id.</summary>
    public Task<StoredRoute?> GetAsync(string id, CancellationToken cancellationToken = default)
    {
        var request = new RestRequest(HttpMethod.Get, PathOf(id));
        return RestReads.OrNullAsync(
            RequestError.RouteNotFound,
            () => _client.ReadAsync(request, ClientJson.Default.StoredRoute, cancellationToken));
    }

    /// <summary>Lists the routes by id. Pages are read as the caller proceeds.</summary>
    public IAsyncEnumerable<StoredRoute> ListAsync(CancellationToken cancellationToken = default) =>
        _client.ReadPagesAsync(
            _path, ClientJson.Default.StoredRoutePage, static page => (page.Routes, page.Cursor), cancellationToken);

    /// <summary>Sends one webhook now, with <paramref name="meta"/> as its body, and returns how it ended.</summary>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public Task<RouteTestResult> TestAsync(string id, string meta = "{}", CancellationToken cancellationToken = default)
    {
        var json = JsonSerializer.Serialize(new RouteTestBody(meta), ClientJson.Default.RouteTestBody);
        var request = new RestRequest(HttpMethod.Post, PathOf(id) + "/test", json)
        {
            ExtraTime = TestTime,
            IsRepeatable = false,
        };
        return _client.ReadAsync(request, ClientJson.Default.RouteTestResult, cancellationToken);
    }

    /// <summary>Pauses a route. When the task ends, no node begins to send its jobs any more.</summary>
    public Task<RouteChange> PauseAsync(string id, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Post, PathOf(id) + "/pause"), cancellationToken);

    /// <summary>Resumes a paused route.</summary>
    public Task<RouteChange> ResumeAsync(string id, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Post, PathOf(id) + "/resume"), cancellationToken);

    /// <summary>Deletes a route. Fails with E012 if it has unfinished jobs, unless <paramref name="force"/> is set.
    /// These jobs then become dead.</summary>
    /// <returns>False if the route does not exist.</returns>
    public Task<bool> DeleteAsync(string id, bool force = false, CancellationToken cancellationToken = default) =>
        DeleteAsync(id, force, options: null, cancellationToken);

    /// <summary>Deletes a route if the conditions of <paramref name="options"/> hold.</summary>
    /// <returns>False if the route does not exist.</returns>
    public async Task<bool> DeleteAsync(
        string id, bool force, ChangeOptions? options, CancellationToken cancellationToken = default)
    {
        try
        {
            var request = new RestRequest(HttpMethod.Delete, PathOf(id) + (force ? "?force=true" : ""));
            await ChangeAsync(request with { Options = options }, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.RouteNotFound)
        {
            return false;
        }
    }

    private Task<RouteChange> ChangeAsync(RestRequest request, CancellationToken cancellationToken) =>
        _client.ReadAsync(request with { ExtraTime = ExtraTime }, ClientJson.Default.RouteChange, cancellationToken);

    private static JsonObject JsonOf(RouteSpec route) =>
        (route ?? throw new ArgumentNullException(nameof(route))).ToJson();

    private string PathOf(string id) => _path + RestPath.Of(id);
}
