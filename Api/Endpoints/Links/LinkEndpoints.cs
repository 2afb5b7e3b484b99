namespace TimeMachine.Api.Endpoints.Links;

/// <summary>Serves the templates by which the console links a job to its traces and logs.</summary>
internal sealed class LinkEndpoints(ApiOptions options)
{
    public void Map(RouteGroupBuilder api) =>
        api.MapGet("/activity/{db}/links", Describe).WithName("getLinks").RequireScope(ApiScope.Read);

    /// <summary>Read the templates of links to traces and logs</summary>
    /// <remarks>They come from the settings <c>Api:Links</c> of the node that responds. Replace each placeholder, such
    /// as <c>{trace_id}</c>, by its percent-encoded value. They are the same for all databases.</remarks>
    private ApiResult<LinksResponse> Describe(string db) =>
        new(new LinksResponse(options.Links.Trace, options.Links.Logs));
}
