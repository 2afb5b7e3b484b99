namespace TimeMachine.Grains.Interfaces;

/// <summary>The routes of one database; see <see cref="JobsExtensions.Routes"/>.</summary>
[Alias("timemachine.routes")]
public interface IRoutesGrain : IGrainWithStringKey
{
    /// <summary>Creates a route. An identical create returns the existing route.</summary>
    [ResponseTimeout("00:00:15")]
    [Alias("create")]
    public Task<RouteReply> CreateAsync(RouteSpec route, RequestOptions? options = null);

    /// <summary>Creates or replaces a route; <see cref="RouteSpec"/> lists the fields that a replaced route keeps.
    /// Returns when every node uses the new route.</summary>
    [ResponseTimeout("00:00:15")]
    [Alias("put")]
    public Task<RouteReply> PutAsync(RouteSpec route, RequestOptions? options = null);

    /// <summary>Changes some fields of a route. Concurrent changes of different fields all take effect. Returns when
    /// every node uses the new route.</summary>
    /// <param name="route">The new values. Null sets the default; for credentials, it removes them.</param>
    /// <param name="fields">The fields to change; the other values of <paramref name="route"/> are not applied.</param>
    /// <param name="options">The idempotency key and the expected version, if any.</param>
    [ResponseTimeout("00:00:15")]
    [Alias("patch")]
    public Task<RouteReply> PatchAsync(RouteSpec route, RouteFields fields, RequestOptions? options = null);

    /// <summary>Reads a route, as of the newest acknowledged change. Credentials are never shown.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("get")]
    public Task<RouteReply> GetAsync(string id);

    /// <summary>Reads a page of the routes of the database, ordered by id.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("page")]
    public Task<RoutePage> ListAsync(PageQuery query);

    /// <summary>Deletes a route. Refused with <see cref="ErrorCodes.RouteInUse"/> if it has unfinished jobs, unless
    /// <paramref name="force"/> is true: then each of these jobs becomes dead when it is due.</summary>
    [ResponseTimeout("00:00:25")]
    [Alias("delete")]
    public Task<RouteReply> DeleteAsync(string id, bool force = false, RequestOptions? options = null);

    /// <summary>Pauses a route. After this call returns, no more jobs of the route are claimed.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("pause")]
    public Task<RouteReply> PauseAsync(string id, RequestOptions? options = null);

    /// <summary>Sends one test request at once, signed like a job's webhook. It ignores the route's limits and pause,
    /// and affects no job. A node tests the same route at most once a second.</summary>
    /// <param name="id">The route's id.</param>
    /// <param name="meta">The body to send: any JSON.</param>
    [ResponseTimeout("00:02:10")]
    [Alias("test")]
    public Task<RouteTestReply> TestAsync(string id, ReadOnlyMemory<byte> meta);

    /// <summary>Resumes a paused route.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("resume")]
    public Task<RouteReply> ResumeAsync(string id, RequestOptions? options = null);
}
