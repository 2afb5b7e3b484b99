using System.Globalization;
using System.Reflection;

namespace TimeMachine.Api.Http;

/// <summary>Serves the page of an error code from docs/errors. Each error names its page in <c>type</c>.</summary>
internal static class ErrorPage
{
    public const string PathPrefix = "/errors/";

    public static async Task WriteAsync(HttpContext http, RequestDelegate notFound)
    {
        var code = Convert.ToString(http.Request.RouteValues["code"], CultureInfo.InvariantCulture);
        await using var page = Assembly.GetExecutingAssembly().GetManifestResourceStream($"errors/{code}");
        if (page is null)
        {
            await notFound(http);
            return;
        }

        // Browsers show plain text, but some of them save Markdown to a file.
        http.Response.ContentType = "text/plain; charset=utf-8";
        http.Response.ContentLength = page.Length;
        http.Response.Headers.XContentTypeOptions = "nosniff";
        if (!http.Request.IsHead())
        {
            await page.CopyToAsync(http.Response.Body, http.RequestAborted);
        }
    }
}
