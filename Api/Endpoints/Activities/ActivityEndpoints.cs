namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>The operations that show what happens in a database.</summary>
internal sealed class ActivityEndpoints(IGrainFactory grains)
{
    public void Map(RouteGroupBuilder api) =>
        api.MapGet("/activity/{db}", GetAsync).WithName("getActivity").RequireScope(ApiScope.Read);

    /// <summary>Show the attempts of the last hour</summary>
    /// <remarks>Shows which routes fail, why, and how late their jobs are sent. The figures come from the memory of
    /// the nodes: a node that restarts forgets its part.</remarks>
    private async Task<ApiResult<ActivityResponse>> GetAsync(string db)
    {
        var reply = await grains.Activity(db).GetAsync();
        return new(new ActivityResponse(reply), reply.Error);
    }
}
