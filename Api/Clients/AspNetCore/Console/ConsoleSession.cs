using System.Security.Cryptography;
using System.Text;

namespace TimeMachine.AspNetCore;

/// <summary>Adapts a mapped console to the sign-in of its application.</summary>
internal static class ConsoleSession
{
    /// <summary>The console's state/address.ts turns the parameter back into the fragment.</summary>
    private const string Script = "location.replace('?at=' + encodeURIComponent(location.hash.slice(1)))";

    /// <summary>Returns whether a browser opens the page, and has not yet moved its fragment into the query.</summary>
    public static bool WouldLoseFragment(HttpRequest request) => !request.Query.ContainsKey("at")
        && request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);

    /// <summary>Lets the browser repeat its request with the fragment in the query. The fragment names a page of the
    /// console, and the application's sign-in returns only to the path and the query.</summary>
    public static Task CarryFragmentAsync(HttpResponse response)
    {
        var hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(Script)));
        ConsoleReply.SetHeaders(response, "text/html");
        response.Headers.ContentSecurityPolicy =
            $"default-src 'none'; script-src 'sha256-{hash}'; frame-ancestors 'none'";
        return response.WriteAsync($"<!doctype html><script>{Script}</script>", response.HttpContext.RequestAborted);
    }
}
