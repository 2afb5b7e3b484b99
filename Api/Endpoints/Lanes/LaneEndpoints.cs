using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Access;

namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The operations on lanes.</summary>
internal sealed class LaneEndpoints(IGrainFactory grains)
{
    private const string Lane = "/lane/{db}/{collection}/{key}";
    private const string OwnLimits = "collection key concurrency gap_ms fixed_limits";

    public void Map(RouteGroupBuilder api)
    {
        api.MapGet("/lane/{db}", ListAsync).WithName("listAllLanes").RequireScope(ApiScope.Read);
        api.MapGet(Lane, GetAsync).WithName("getLane").RequireScope(ApiScope.Read);
        api.MapPut(Lane, PutAsync).WithName("putLane").RequireScope(ApiScope.Write);
        api.MapDelete(Lane, DeleteAsync).WithName("deleteLane").RequireScope(ApiScope.Write);
    }

    private static ApiResult<LaneSummaryResponse> ResultOf(LaneReply reply) =>
        new(new LaneSummaryResponse(reply.Lane!), reply.Error);

    /// <summary>List the lanes of a database</summary>
    /// <remarks>Returns all lanes that have waiting jobs or fixed limits. Their order has no meaning, but does not
    /// change between pages.</remarks>
    private async Task<ApiResult<LanePageResponse>> ListAsync(
        string db,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor)
    {
        var page = await grains.Search(db).ListAllLanesAsync(Paging.QueryOf(limit, cursor));
        var lanes = page.Lanes.Select(static lane => new LaneSummaryResponse(lane));
        return new(new LanePageResponse(lanes, page.Cursor), page.Error);
    }

    /// <summary>Read a lane</summary>
    /// <remarks>Shows the limits in force, the number of waiting jobs, and the job that they wait for. A lane without
    /// jobs is empty.</remarks>
    private async Task<ApiResult<LaneSummaryResponse>> GetAsync(string db, string collection, string key) =>
        FlowRules.CheckLimits(new LaneSpec { Key = key })
            ?? ResultOf(await grains.Jobs(db, collection).GetLaneAsync(key));

    /// <summary>Set the limits of a lane</summary>
    /// <remarks>The limits apply at once, and hold until you delete them: no job changes them, and they outlast the
    /// lane's jobs. If you name one limit, the lane keeps the other. With neither, it gets one slot and no gap.
    /// </remarks>
    [Body("""{"concurrency":4}""")]
    [WithoutRead("LaneChange", OwnLimits)]
    [Errors(ErrorCodes.VNodeFull, ErrorCodes.StorageFull, ErrorCodes.DatabaseBytesFull)]
    private async Task<ApiResult<LaneSummaryResponse>> PutAsync(
        string db, string collection, string key, LaneLimitsRequest body)
    {
        var lane = body.ToSpec(key);
        return FlowRules.CheckLimits(lane) ?? ResultOf(await grains.Jobs(db, collection).SetLaneLimitsAsync(lane));
    }

    /// <summary>Remove the limits of a lane</summary>
    /// <remarks>The limits that the lane's jobs have set apply again. No job is deleted.
    /// </remarks>
    [WithoutRead("LaneChange", OwnLimits)]
    private async Task<ApiResult<LaneSummaryResponse>> DeleteAsync(string db, string collection, string key) =>
        FlowRules.CheckLimits(new LaneSpec { Key = key })
            ?? ResultOf(await grains.Jobs(db, collection).RemoveLaneLimitsAsync(key));
}
