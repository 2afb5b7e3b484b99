using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>The operations on routes.</summary>
internal sealed class RouteEndpoints(IGrainFactory grains, DeclaredFields declared)
{
    private const string Routes = "/route/{db}";
    private const string Route = Routes + "/{id}";

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost(Routes, CreateAsync).WithName("createRoute").RequireScope(ApiScope.Admin);
        api.MapGet(Routes, ListAsync).WithName("listRoutes").RequireScope(ApiScope.Read);
        api.MapGet(Route, GetAsync).WithName("getRoute").RequireScope(ApiScope.Read);
        api.MapPut(Route, PutAsync).WithName("putRoute").RequireScope(ApiScope.Admin);
        api.MapPatch(Route, PatchAsync).WithName("patchRoute").RequireScope(ApiScope.Admin);
        api.MapDelete(Route, DeleteAsync).WithName("deleteRoute").RequireScope(ApiScope.Admin);
        api.MapPost(Route + "/test", TestAsync).WithName("testRoute").RequireScope(ApiScope.Admin);
        api.MapPost(Route + "/pause", PauseAsync).WithName("pauseRoute").RequireScope(ApiScope.Admin);
        api.MapPost(Route + "/resume", ResumeAsync).WithName("resumeRoute").RequireScope(ApiScope.Admin);
    }

    /// <summary>Create a route</summary>
    /// <remarks>A route defines where jobs are sent, and how fast at most. For webhooks, send <c>webhook_url</c>
    /// instead of <c>type</c>. Repeating the request is safe: it returns 200. The same id with different content
    /// returns 409.</remarks>
    /// <response code="201">It was created.</response>
    /// <response code="200">It existed already, with the same content. The response shows its current state.</response>
    [Body("""{"id":"swagger-1","type":"pull"}""")]
    [Errors(ErrorCodes.RouteExists, ErrorCodes.RouteDeleted, ErrorCodes.VNodeFull, ErrorCodes.DatabaseRoutesFull)]
    [Errors(ErrorCodes.StorageFull)]
    private async Task<ApiResult<RouteChangeResponse>> CreateAsync(string db, RouteSpecRequest body, ApiCall call)
    {
        if ((body.Check(pathId: null, out var route) ?? RouteRules.Check(route, isNew: true)) is { } invalid)
        {
            return invalid;
        }

        call.AuditedId = route.Id;
        return Changed(await grains.Routes(db).CreateAsync(route, call.Options));
    }

    /// <summary>List the routes of a database</summary>
    /// <remarks>Returns the routes ordered by id. Without <c>limit</c> and <c>cursor</c>, one response has all of them.
    /// Credentials are never shown.</remarks>
    private async Task<ApiResult<RoutePageResponse>> ListAsync(
        string db,
        [FromQuery, Range(1, Limits.PageItemsMax), Description("The number of routes per page.")] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor)
    {
        var query = Paging.QueryOf(limit, cursor);
        if (PageRules.Check(query) is { } invalid)
        {
            return invalid;
        }

        var grain = grains.Routes(db);
        var page = await (limit is null && cursor is null ? grain.ListAllAsync() : grain.ListAsync(query));
        var routes = page.Routes.Select(static route => new RouteResponse(route));
        return new(new RoutePageResponse(routes, page.Cursor), page.Error);
    }

    /// <summary>Read a route</summary>
    /// <remarks>Credentials are never shown. You can edit the response and send it back by PUT: the route keeps its
    /// credentials.</remarks>
    [Errors(ErrorCodes.RouteNotFound)]
    private async Task<ApiResult<RouteResponse>> GetAsync(string db, string id)
    {
        var reply = await grains.Routes(db).GetAsync(id);
        return new(new RouteResponse(reply.Route!), reply.Error);
    }

    /// <summary>Create or replace a route</summary>
    /// <remarks>Absent fields are reset to their defaults, except <c>paused</c>, <c>headers</c>, <c>authorities</c>,
    /// <c>client_certificate</c> and <c>secrets</c>, which keep their values. So absent <c>hours</c> are removed,
    /// with a <c>warning</c>; PATCH keeps them. After the response, no node uses the old settings.</remarks>
    /// <response code="201">It was created.</response>
    /// <response code="200">It existed already, and was replaced.</response>
    [Body(
        """{"type":"pull","concurrency":16,"rate_per_s":100}""",
        DocumentedAs = typeof(RouteSpecRequest))]
    [TakesVersion]
    [Errors(ErrorCodes.VersionMismatch, ErrorCodes.RouteDeleted, ErrorCodes.VNodeFull, ErrorCodes.DatabaseRoutesFull)]
    [Errors(ErrorCodes.StorageFull)]
    private async Task<ApiResult<RouteChangeResponse>> PutAsync(
        string db, string id, RoutePatchRequest body, ApiCall call) =>
        (body.Check(id, out var route) ?? RouteRules.Check(route, isNew: false))
            ?? await EditedAsync(await grains.Routes(db).PutAsync(route, call.Options), db, call);

    /// <summary>Change some fields of a route</summary>
    /// <remarks>Only the fields in the body change; <c>null</c> resets a field to its default. If two requests change
    /// different fields at the same time, both take effect. After the response, no node uses the old settings.
    /// </remarks>
    [Body("""{"timeout_ms":8000}""")]
    [TakesVersion]
    [Errors(ErrorCodes.RouteNotFound, ErrorCodes.VersionMismatch, ErrorCodes.RouteDeleted)]
    [Errors(ErrorCodes.DatabaseRoutesFull, ErrorCodes.StorageFull)]
    private async Task<ApiResult<RouteChangeResponse>> PatchAsync(
        string db, string id, RoutePatchRequest body, ApiCall call) =>
        (body.Check(id, out var route) ?? RouteRules.CheckPatch(route, body.Given))
            ?? await EditedAsync(await grains.Routes(db).PatchAsync(route, body.Given, call.Options), db, call);

    /// <summary>Delete a route</summary>
    /// <remarks>A route with unfinished jobs is deleted only if <c>force</c> is true. Each of these jobs becomes
    /// <c>dead</c> at its trigger time. A <c>warning</c> says if alerts or notifications still use the route.</remarks>
    [TakesVersion]
    [Errors(ErrorCodes.RouteNotFound, ErrorCodes.RouteInUse, ErrorCodes.VersionMismatch)]
    private async Task<ApiResult<RouteChangeResponse>> DeleteAsync(
        string db,
        string id,
        [FromQuery, Description("Whether to delete the route even if it has unfinished jobs. Default: false.")]
        bool? force,
        ApiCall call) =>
        Changed(await grains.Routes(db).DeleteAsync(id, force ?? false, call.Options), mayCreate: false);

    /// <summary>Send a test request</summary>
    /// <remarks>Sends one request to the recipient immediately, signed like those of jobs. It ignores the limits,
    /// hours and pause of the route, and affects no job. A route can be tested once a second.</remarks>
    /// <response code="200">The test ended. <c>status</c> and <c>error</c> show its result.</response>
    [Body("""{"meta":{"test":true}}""", IsOptional = true)]
    [Errors(ErrorCodes.RouteNotFound, ErrorCodes.TooManyTests)]
    private async Task<ApiResult<RouteTestResultResponse>> TestAsync(string db, string id, RouteTestRequest body)
    {
        var reply = await grains.Routes(db).TestAsync(id, body.Meta.Bytes.IsEmpty ? "{}"u8.ToArray() : body.Meta.Bytes);
        int? status = reply.Status > 0 ? reply.Status : null;
        return new(new RouteTestResultResponse(reply.DurationMs, status, reply.Reason, reply.Message), reply.Error);
    }

    /// <summary>Pause a route</summary>
    /// <remarks>After the response, no job of the route is sent. The jobs wait.</remarks>
    [Errors(ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted)]
    private async Task<ApiResult<RouteChangeResponse>> PauseAsync(string db, string id, ApiCall call) =>
        Changed(await grains.Routes(db).PauseAsync(id, call.Options), mayCreate: false);

    /// <summary>Resume a route</summary>
    /// <remarks>Jobs that came due during the pause are sent now.</remarks>
    [Errors(ErrorCodes.RouteNotFound, ErrorCodes.RouteDeleted)]
    private async Task<ApiResult<RouteChangeResponse>> ResumeAsync(string db, string id, ApiCall call) =>
        Changed(Shown(await grains.Routes(db).ResumeAsync(id, call.Options), db, call), mayCreate: false);

    private async Task<ApiResult<RouteChangeResponse>> EditedAsync(RouteReply reply, string db, ApiCall call) =>
        Changed(await declared.WarnAsync(db, Shown(reply, db, call), call.MayRead(db)));

    private static RouteReply Shown(RouteReply reply, string db, ApiCall call) =>
        call.MayRead(db) ? reply : StoredWarnings.Hide(reply);

    private static ApiResult<RouteChangeResponse> Changed(RouteReply reply, bool mayCreate = true) => new(
        new RouteChangeResponse("ok", reply.Id, reply.Version, reply.Warning),
        reply.UnfinishedCount == 0 ? reply.Error : reply.Error?.With("unfinished", reply.UnfinishedCount),
        isNew: mayCreate && reply.IsNew);
}
