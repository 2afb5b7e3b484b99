using TimeMachine.Api.Access;

namespace TimeMachine.Api.Endpoints.Bulk;

/// <summary>Starts, shows and stops bulk operations.</summary>
internal sealed class BulkEndpoints(IGrainFactory grains)
{
    public const string DirectHeader = "Time-Machine-Direct";

    public const string DirectDescription = "`true`: a `cancel` by `tags` may end up to 64 waiting jobs at once. Such "
        + "an operation is `done`, has no `id`, and is not stored. Repeat a request with the value `repeat`.";

    private const string NotCounted = "The counts may be too low: an earlier try may have cancelled jobs directly.";

    private const string All = "/operation/{db}";

    /// <summary>A count with a chosen filter would reveal the ids, tags and times of jobs, one question at a time.
    /// </summary>
    private const string NoCounts = "id db action state";

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost(All, StartAsync).WithName("startOperation").RequireScope(ApiScope.Write);
        api.MapGet(All, ListAsync).WithName("listOperations").RequireScope(ApiScope.Read);
        api.MapGet(All + "/{id}", GetAsync).WithName("getOperation").RequireScope(ApiScope.Read);
        api.MapPost(All + "/{id}/stop", StopAsync).WithName("stopOperation").RequireScope(ApiScope.Write);
    }

    /// <summary>Cancel, run, redrive, replay, move or delete all matching jobs</summary>
    /// <remarks>
    /// The operation runs in the background, and cannot be undone. Try it with <c>dry_run</c> first: <c>expected</c>
    /// then has the number of jobs. A dry run also needs the scope <c>read</c>.
    ///
    /// It covers the jobs that match at its start, and handles each of them once, even if nodes fail. Jobs that are
    /// created or replaced later are left alone. A database can have four running operations. A move or a run cannot
    /// overlap with another operation, unless their filters name different collections.
    /// </remarks>
    /// <response code="201">It was started.</response>
    /// <response code="200">This was a dry run, a direct cancel, or a repeat with the same <c>Idempotency-Key</c>.
    /// </response>
    [Body("""{"action":"redrive","filter":{"route":"swagger-1"},"dry_run":true}""")]
    [Errors(ErrorCodes.TooManyOperations, ErrorCodes.IndexBuilding)]
    [WithoutRead("OperationChange", NoCounts)]
    private async Task<ApiResult<OperationResponse>> StartAsync(
        string db, OperationSpecRequest body, ApiCall call, HttpContext http)
    {
        if (body is { DryRun: true } && !call.MayRead(db))
        {
            return call.Caller.RefusalFor(KeyScope.Of(ApiScope.Read, db));
        }

        if (body.Check(out var operation) is { } invalid)
        {
            return invalid;
        }

        call.IsAudited = !operation.IsDryRun;
        var direct = http.Request.Headers[DirectHeader];
        var starter = StarterOf(http.Request, call.Caller.StarterName);
        operation = operation with { StartedBy = starter, MayBeDirect = direct == "true" };
        var reply = await grains.Bulk(db).StartAsync(operation, call.Options);
        call.AuditedId = reply.Operation?.Id;
        if (direct == "repeat"
            && reply.Operation is { Id: not null, Action: BulkKind.Cancel, Selector.Tags.Count: > 0 } stored)
        {
            reply = reply with { Operation = stored with { Warning = $"{NotCounted} {stored.Warning}".TrimEnd() } };
        }

        return ResultOf(reply);
    }

    /// <summary>List bulk operations</summary>
    /// <remarks>Returns the running operations and the 50 newest ones, newest first.</remarks>
    private async Task<ApiResult<OperationsResponse>> ListAsync(string db)
    {
        var list = await grains.Bulk(db).ListAsync();
        return new(new OperationsResponse(list.Operations.Select(one => new OperationResponse(one))), list.Error);
    }

    /// <summary>Read a bulk operation</summary>
    /// <remarks>Shows its progress or its result. The 50 newest operations are kept, by default for 7.5 days.</remarks>
    [Errors(ErrorCodes.OperationNotFound)]
    private async Task<ApiResult<OperationResponse>> GetAsync(string db, string id) =>
        ResultOf(await grains.Bulk(db).GetAsync(id));

    /// <summary>Stop a bulk operation</summary>
    /// <remarks>After the response, it changes no further job. The jobs that it has changed stay changed.</remarks>
    [Errors(ErrorCodes.OperationNotFound)]
    [WithoutRead("OperationChange", NoCounts)]
    private async Task<ApiResult<OperationResponse>> StopAsync(string db, string id, ApiCall call)
    {
        call.IsAudited = true;
        return ResultOf(await grains.Bulk(db).StopAsync(id));
    }

    /// <summary>A mapped console names its user. The node cannot check that, so the name of the key stays.</summary>
    private static string? StarterOf(HttpRequest request, string? key)
    {
        var user = Uri.UnescapeDataString(request.Headers["Time-Machine-User"].ToString());
        var name = key is null ? user : $"{user} via {key}";
        return user.Length > 0 && NameRules.Check("name", name) is null ? name : key;
    }

    private static ApiResult<OperationResponse> ResultOf(BulkReply reply) =>
        new(new OperationResponse(reply.Operation!), reply.Error, reply.IsNew);
}
