using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>Lets a process wait for many pull routes with one request.</summary>
internal sealed class WatchEndpoints(IGrainFactory grains, IHostApplicationLifetime life)
{
    /// <summary>The most routes fit with the longest ids, even if each character is escaped.</summary>
    private const int BodyBytesMax = 1_024 * 1_024;

    public void Map(RouteGroupBuilder api) =>
        api.MapPost("/watch/{db}", WatchAsync).WithName("watchRoutes").RequireScope(ApiScope.Work);

    /// <summary>Wait until one of many routes has due jobs</summary>
    /// <remarks>Returns as soon as one of the routes has a due job, or after <c>wait_ms</c>. It takes no job, so pull
    /// the routes that it returns. An idle process thus needs one request, however many routes it serves.</remarks>
    [Body(
        """{"routes":["swagger-1"],"wait_ms":1000,"worker":"swagger"}""", BytesMax = BodyBytesMax, IsFreedEarly = true)]
    private async Task<ApiResult<WatchedRoutesResponse>> WatchAsync(string db, WatchRequest body, HttpContext http)
    {
        var watch = body.Spec with
        {
            WorkerVersion = WorkerHeaders.VersionOf(http.Request),
            Client = WorkerHeaders.ClientOf(http.Request),
            IsBusy = WorkerHeaders.IsBusy(http.Request),
        };
        if (WatchRules.Check(watch) is { } invalid)
        {
            return invalid;
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, life.ApplicationStopping);
        try
        {
            var reply = await grains.Watch(db).WatchAsync(watch, end.Token);
            return new(new WatchedRoutesResponse(reply), reply.Error);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            return Refusals.Unavailable;
        }
    }
}
