using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Endpoints.Lanes;

namespace TimeMachine.Api.Endpoints.Search;

/// <summary>The operations that find and count the jobs of a database.</summary>
internal sealed class SearchEndpoints(IGrainFactory grains)
{
    private const string Step = "The width of a step, in milliseconds. At most 1,440 steps.";
    private const string Window = "The length of the window, in milliseconds. Default: 24 hours.";
    private const int UsualLanes = 20;

    public void Map(RouteGroupBuilder api)
    {
        api.MapGet("/job/{db}", FindAsync).WithName("searchJobs").RequireScope(ApiScope.Read).ReservePage();
        api.MapGet("/count/{db}", CountAsync).WithName("countJobs").RequireScope(ApiScope.Read);
        api.MapGet("/count/{db}/due", CountDueAsync).WithName("countDueJobs").RequireScope(ApiScope.Read);
        api.MapGet("/count/{db}/reasons", ReasonsAsync).WithName("countByReason").RequireScope(ApiScope.Read);
        api.MapGet("/count/{db}/collections", CollectionsAsync).WithName("listCollections").RequireScope(ApiScope.Read);
        api.MapGet("/count/{db}/routes", RoutesAsync).WithName("countByRoute").RequireScope(ApiScope.Read);
        api.MapGet("/count/{db}/lanes", LanesAsync).WithName("listLanes").RequireScope(ApiScope.Read);
        api.MapGet("/count/{db}/forecast", ForecastAsync).WithName("getForecast").RequireScope(ApiScope.Read);
    }

    /// <summary>Search the jobs of a database</summary>
    /// <remarks>
    /// Unfinished jobs come first, in the order in which they are due. Finished jobs follow, newest first.
    ///
    /// An index finds the states, the time window and one tag. Other conditions are checked for about 50 ms, so a page
    /// can be short or empty. Only the last page has no <c>cursor</c>.
    /// </remarks>
    [Errors(ErrorCodes.IndexBuilding)]
    private async Task<ApiResult<JobPageResponse>> FindAsync(
        string db,
        [AsParameters] FilterQuery filter,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor)
    {
        var query = Paging.QueryOf(limit, cursor);
        if ((filter.Check(out var selector) ?? PageRules.Check(query)) is { } invalid)
        {
            return invalid;
        }

        var page = await grains.Search(db).FindAsync(selector, query);
        var jobs = page.Jobs.Select(static job => new JobResponse(job));
        return new(new JobPageResponse(jobs, page.Cursor), page.Error);
    }

    /// <summary>Count jobs by state</summary>
    /// <remarks>Counters give the numbers by collection, route and state at once. Any other condition needs a search,
    /// which ends after five seconds: <c>exact</c> is then false.</remarks>
    [Errors(ErrorCodes.IndexBuilding)]
    private async Task<ApiResult<CountResponse>> CountAsync(string db, [AsParameters] FilterQuery filter)
    {
        if (filter.Check(out var selector) is { } invalid)
        {
            return invalid;
        }

        var reply = await grains.Search(db).CountAsync(selector);
        return new(new CountResponse(reply.States.Values.Sum(), new(reply.States), reply.IsExact), reply.Error);
    }

    /// <summary>Count unfinished jobs by when they are due</summary>
    /// <remarks><c>due_from</c>, <c>due_to</c> and <c>step_ms</c> are required. Counters give the numbers at once if
    /// all three are whole hours and there is no other condition. Otherwise a search counts for up to five seconds.
    /// </remarks>
    [Errors(ErrorCodes.IndexBuilding)]
    private async Task<ApiResult<HistogramResponse>> CountDueAsync(
        string db,
        [AsParameters] FilterQuery filter,
        [FromQuery(Name = "step_ms"), Range(1, Limits.HorizonMs), Description(Step)] long? step)
    {
        var stepMs = step ?? 0;
        if ((filter.Check(out var selector) ?? SearchRules.Check(selector, stepMs)) is { } invalid)
        {
            return invalid;
        }

        var reply = await grains.Search(db).CountDueAsync(selector, stepMs);
        return new(new HistogramResponse(selector.DueFromMs!.Value, stepMs, reply.Counts, reply.IsExact), reply.Error);
    }

    /// <summary>Count dead and unknown jobs by reason</summary>
    /// <remarks>Returns the 100 most frequent reasons of the matching jobs. It reads each job, and ends after five
    /// seconds: <c>exact</c> is then false.</remarks>
    [Errors(ErrorCodes.IndexBuilding)]
    private async Task<ApiResult<ReasonCountsResponse>> ReasonsAsync(string db, [AsParameters] FilterQuery filter)
    {
        if (filter.Check(out var selector) is { } invalid)
        {
            return invalid;
        }

        var reply = await grains.Search(db).CountByReasonAsync(selector);
        var reasons = reply.Reasons.Select(
            static one => new ReasonCountResponse(one.Name, one.States.Values.Sum(), new(one.States)));
        return new(new ReasonCountsResponse(reasons, reply.OtherCount, reply.IsExact), reply.Error);
    }

    /// <summary>List the collections of a database</summary>
    /// <remarks>Returns the collections that have jobs, ordered by name, with their numbers of jobs.</remarks>
    [Errors(ErrorCodes.IndexBuilding)]
    private Task<ApiResult<GroupPageResponse>> CollectionsAsync(
        string db,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor) =>
        GroupsAsync(Paging.QueryOf(limit, cursor), query => grains.Search(db).CountByCollectionAsync(query));

    /// <summary>Count jobs by route</summary>
    /// <remarks>Returns the routes that have jobs, ordered by id, with their numbers of jobs. Deleted routes are
    /// included.</remarks>
    [Errors(ErrorCodes.IndexBuilding)]
    private Task<ApiResult<GroupPageResponse>> RoutesAsync(
        string db,
        [FromQuery, Range(1, Limits.PageItemsMax), Description(Paging.Limit)] int? limit,
        [FromQuery, Description(Paging.Cursor)] string? cursor) =>
        GroupsAsync(Paging.QueryOf(limit, cursor), query => grains.Search(db).CountByRouteAsync(query));

    /// <summary>List the blocked and the longest lanes</summary>
    /// <remarks>Lanes in which due jobs wait come first, with the longest wait first. The others follow by length, but
    /// one may be left out for another of at least half its length. Each lane names the job that blocks it. Give that
    /// job up or cancel it to free the lane.</remarks>
    private async Task<ApiResult<LanesResponse>> LanesAsync(
        string db,
        [FromQuery, Range(1, Limits.LanesListedMax), Description("The number of lanes. Default: 20.")] int? limit)
    {
        var reply = await grains.Search(db).ListLanesAsync(limit ?? UsualLanes);
        return new(new LanesResponse(reply.Lanes.Select(static lane => new LaneSummaryResponse(lane))), reply.Error);
    }

    /// <summary>Forecast due jobs and their delay</summary>
    /// <remarks>Counts the stored jobs and the coming jobs of schedules from now on, by default in 96 steps. For each
    /// route, it estimates the delay that its rate and hours cause. With very many jobs or schedules, the counts come
    /// from a sample: <c>exact</c> is then false.</remarks>
    [Errors(ErrorCodes.RouteNotFound, ErrorCodes.IndexBuilding)]
    private async Task<ApiResult<ForecastResponse>> ForecastAsync(
        string db,
        [FromQuery(Name = "window_ms"), Range(ForecastRules.WindowMsMin, ForecastRules.WindowMsMax)]
        [Description(Window)]
        long? window,
        [FromQuery(Name = "step_ms"), Range(1, ForecastRules.WindowMsMax), Description(Step)] long? step,
        [FromQuery, Description("Only the jobs of this route.")] string? route)
    {
        var spec = new ForecastSpec { WindowMs = window, StepMs = step, Route = route };
        if (ForecastRules.Check(spec) is { } invalid)
        {
            return invalid;
        }

        var reply = await grains.Search(db).ForecastAsync(spec);
        return new(new ForecastResponse(reply), reply.Error);
    }

    private static async Task<ApiResult<GroupPageResponse>> GroupsAsync(
        PageQuery query, Func<PageQuery, Task<JobGroupPage>> read)
    {
        if (PageRules.Check(query) is { } invalid)
        {
            return invalid;
        }

        var page = await read(query);
        var groups = page.Groups.Select(one => new GroupResponse(one.Name, one.States.Values.Sum(), new(one.States)));
        return new(new GroupPageResponse(groups, page.Cursor), page.Error);
    }
}
