namespace TimeMachine.Client;

/// <summary>The changes that applications make to the routes of one database. They need the scope <c>admin</c>. For
/// other operations, use <see cref="TimeMachineClient.SendAsync"/>.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails.</remarks>
public sealed class RoutesClient
{
    /// <summary>A change is acknowledged only when all nodes have it, or are known to be down.</summary>
    private static readonly TimeSpan ExtraTime = TimeSpan.FromSeconds(20);

    private readonly TimeMachineClient _client;
    private readonly string _path;

    internal RoutesClient(TimeMachineClient client, string database) =>
        (_client, _path) = (client, RestPath.Of("route", database));

    /// <summary>Creates or replaces a route.</summary>
    public Task<RouteChange> PutAsync(string id, RouteSpec route, CancellationToken cancellationToken = default) =>
        ChangeAsync(
            new(HttpMethod.Put, PathOf(id), JsonSerializer.Serialize(route, ClientJson.Default.RouteSpec)),
            cancellationToken);

    /// <summary>Pauses a route. When the task ends, no node begins to send its jobs any more.</summary>
    public Task<RouteChange> PauseAsync(string id, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Post, PathOf(id) + "/pause"), cancellationToken);

    /// <summary>Resumes a paused route.</summary>
    public Task<RouteChange> ResumeAsync(string id, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Post, PathOf(id) + "/resume"), cancellationToken);

    /// <summary>Deletes a route. Fails with E012 if it has unfinished jobs, unless <paramref name="force"/> is set.
    /// These jobs then become dead.</summary>
    /// <returns>False if the route does not exist.</returns>
    public async Task<bool> DeleteAsync(string id, bool force = false, CancellationToken cancellationToken = default)
    {
        try
        {
            await ChangeAsync(new(HttpMethod.Delete, PathOf(id) + (force ? "?force=true" : "")), cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.RouteNotFound)
        {
            return false;
        }
    }

    private async Task<RouteChange> ChangeAsync(RestRequest request, CancellationToken cancellationToken) =>
        (await _client.SendAsync(request with { ExtraTime = ExtraTime }, cancellationToken).ConfigureAwait(false))
        .Read(ClientJson.Default.RouteChange);

    private string PathOf(string id) => _path + RestPath.Of(id);
}
