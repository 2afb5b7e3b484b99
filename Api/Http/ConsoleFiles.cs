namespace TimeMachine.Api.Http;

/// <summary>Serves the built files of Api/Console. They need no key, because they contain no data.</summary>
internal static class ConsoleFiles
{
    public const string Pattern = "/console/{file?}";

    public static Task WriteAsync(HttpContext http, IEnumerable<string> issuerAddresses, RequestDelegate notFound)
    {
        var name = (string?)http.Request.RouteValues["file"];
        var hasSlash = http.Request.Path.Value!.EndsWith('/');
        if (name is null && !hasSlash)
        {
            // All addresses are relative, so that a proxy may add any prefix to the path.
            http.Response.Redirect("console/");
            return Task.CompletedTask;
        }

        return (name is null || !hasSlash) && ConsoleFile.Find(name ?? ConsoleFile.PageName) is { } file
            ? file.WriteAsync(http, issuerAddresses)
            : notFound(http);
    }
}
