using Microsoft.AspNetCore.Mvc;

namespace TimeMachine.Api.Endpoints.Databases;

/// <summary>The operations on the limits of databases.</summary>
internal sealed class DatabaseEndpoints(IGrainFactory grains)
{
    private const string Undecided = "True to list the databases that have dead or unknown jobs instead, even those "
        + "without a route. A page with a `cursor` can then be short or empty. It needs feature level 7.";

    public void Map(RouteGroupBuilder api)
    {
        api.MapGet("/database", ListAsync).WithName("listDatabases").RequireScope(ApiScope.ClusterRead);
        api.MapGet("/database/{db}", GetAsync).WithName("getDatabase").RequireScope(ApiScope.Read);
        api.MapPut("/database/{db}", PutAsync).WithName("putDatabase").RequireScope(ApiScope.ClusterAdmin);
        api.MapDelete("/database/{db}", DeleteAsync).WithName("deleteDatabase").RequireScope(ApiScope.ClusterAdmin);
    }

    /// <summary>List the databases</summary>
    /// <remarks>Returns the databases that have a route or their own limits, ordered by name, page by page.</remarks>
    [Errors(ErrorCodes.IndexBuilding)]
    private async Task<ApiResult<DatabasePageResponse>> ListAsync(
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor,
        [FromQuery, Description(Undecided)] bool? undecided)
    {
        var query = Paging.QueryOf(limit, cursor);
        if (PageRules.Check(query) is { } invalid)
        {
            return invalid;
        }

        var page = await (undecided == true
            ? grains.Databases().ListUndecidedAsync(query)
            : grains.Databases().ListAsync(query));
        var databases = page.Databases.Select(database => new DatabaseResponse(database));
        return new(new DatabasePageResponse(databases, page.Cursor), page.Error);
    }

    /// <summary>Read the limits of a database</summary>
    /// <remarks>Shows the limits that were set for the database, the limits in force, and how much of them is used.
    /// </remarks>
    private async Task<ApiResult<DatabaseResponse>> GetAsync(string db)
    {
        var reply = await grains.Databases().GetAsync(db);
        return reply.Error ?? new ApiResult<DatabaseResponse>(new DatabaseResponse(reply.Database!));
    }

    /// <summary>Set the limits of a database</summary>
    /// <remarks>Replaces all limits: those that you omit are reset to the defaults of the settings. The limits are in
    /// force when the response arrives. The key needs the scope <c>cluster:admin</c>.</remarks>
    /// <response code="201">It was created.</response>
    /// <response code="200">It existed already, and was replaced.</response>
    [Body("""{"routes_max":1000,"jobs_max":1000000}""")]
    [TakesVersion]
    [Errors(ErrorCodes.VersionMismatch, ErrorCodes.VNodeFull, ErrorCodes.StorageFull)]
    private async Task<ApiResult<DatabaseChangeResponse>> PutAsync(string db, DatabaseSpecRequest body, ApiCall call)
    {
        if (body.Check(db, out var database) is { } invalid)
        {
            return invalid;
        }

        var reply = await grains.Databases().PutAsync(database, call.Options);
        var warning = call.MayRead(db) ? reply.Warning : null;
        return new(new DatabaseChangeResponse("ok", reply.Name, reply.Version, warning), reply.Error, reply.IsNew);
    }

    /// <summary>Delete an empty database</summary>
    /// <remarks>Deletes the limits of a database that has no routes, no schedules, and no unfinished, dead or unknown
    /// jobs, so that it is no longer listed. Other jobs stay until their retention ends. The key needs the scope
    /// <c>cluster:admin</c>.</remarks>
    [TakesVersion]
    [Errors(ErrorCodes.VersionMismatch, ErrorCodes.DatabaseInUse)]
    private async Task<ApiResult<DatabaseDeletionResponse>> DeleteAsync(string db, ApiCall call)
    {
        var reply = await grains.Databases().DeleteAsync(db, call.Options);
        return new(new DatabaseDeletionResponse("ok", reply.Name), reply.Error);
    }
}

/// <summary>The database was deleted.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
/// <param name="Db" example="demo">The name of the database.</param>
internal sealed record DatabaseDeletionResponse(string Status, string Db);

/// <summary>The result of a change.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
/// <param name="Db" example="demo">The name of the database.</param>
/// <param name="Version" example="65536">The current version of the limits.</param>
/// <param name="Warning">The change was made, but is probably a mistake for this reason.</param>
internal sealed record DatabaseChangeResponse(string Status, string Db, long Version, string? Warning) : IVersioned;
