namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>Shows the workers of a database to its operators.</summary>
internal sealed class WorkerListEndpoints(IGrainFactory grains)
{
    public void Map(RouteGroupBuilder api) =>
        api.MapGet("/activity/{db}/workers", ListAsync).WithName("listWorkers").RequireScope(ApiScope.Read);

    /// <summary>List the workers</summary>
    /// <remarks>Shows the workers that run jobs, or have called in the last hour. A node forgets its calls when it
    /// restarts.</remarks>
    private async Task<ApiResult<WorkerListResponse>> ListAsync(string db)
    {
        var list = await grains.WorkerList(db).ListAsync();
        return new(new WorkerListResponse(list), list.Error);
    }
}
