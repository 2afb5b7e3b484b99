namespace TimeMachine.Api.Documents;

/// <content>Serves the recorded document, because Swashbuckle's generator does not work with Native AOT. A test checks
/// that it equals the document that a silo generates.</content>
internal static partial class SwaggerSetup
{
    public static partial void AddDocument(this IServiceCollection services)
    {
    }

    private static partial IEndpointConventionBuilder MapJson(IEndpointRouteBuilder endpoints) =>
        endpoints.MapMethods($"/swagger/{Name}/swagger.json", [HttpMethods.Get, HttpMethods.Head], WriteDocumentAsync);

    private static async Task WriteDocumentAsync(HttpContext http)
    {
        await using var document = typeof(SwaggerSetup).Assembly.GetManifestResourceStream("openapi.json")!;
        http.Response.ContentType = "application/json;charset=utf-8";
        await document.CopyToAsync(http.Response.Body, http.RequestAborted);
    }
}
