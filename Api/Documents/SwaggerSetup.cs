using TimeMachine.Api.Http;

namespace TimeMachine.Api.Documents;

/// <summary>Serves Swagger UI and the OpenAPI document. A silo generates the document, and a local node has a copy.
/// </summary>
internal static partial class SwaggerSetup
{
    private const string Name = "v1";
    private const string Title = "Time Machine DB";

    /// <summary>Sends the page's requests to the level above it, whatever prefix a proxy adds. A key file has a
    /// whole header, so only the last word of the authorization is the key.</summary>
    private const string Adapt = "function (request) { if (!request.loadSpec) { const url = new URL(request.url); "
        + "request.url = new URL(`..${url.pathname}${url.search}`, location.href).href; "
        + "request.headers.Authorization &&= `Bearer ${request.headers.Authorization.trim().split(` `).pop()}`; } "
        + "return request; }";

    public static partial void AddDocument(this IServiceCollection services);

    public static void MapDocument(this IEndpointRouteBuilder endpoints)
    {
        MapJson(endpoints).Add(ExplainNotFound);
        endpoints.MapSwaggerUI("swagger", ui =>
        {
            ui.DocumentTitle = Title;
            ui.HeadContent = PageStyle.Html;
            ui.UseRequestInterceptor(Adapt);
            ui.SwaggerEndpoint($"{Name}/swagger.json", Title);
        }).Add(ExplainNotFound);
    }

    private static partial IEndpointConventionBuilder MapJson(IEndpointRouteBuilder endpoints);

    /// <summary>Swashbuckle's own 404 has no body, and so no error code.</summary>
    private static void ExplainNotFound(EndpointBuilder endpoint)
    {
        var serve = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = async http =>
        {
            await serve(http);
            if (http.Response is { StatusCode: StatusCodes.Status404NotFound, HasStarted: false })
            {
                http.Response.WriteProblem(Refusals.Of(ErrorCodes.PathNotFound));
            }
        };
    }
}
