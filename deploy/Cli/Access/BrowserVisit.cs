using Duende.IdentityModel.OidcClient;
using Microsoft.AspNetCore.Http;

namespace TimeMachine.Cli.Access;

/// <summary>One authorization request in the browser. When the issuer redirects the browser back, the response is
/// delayed until <see cref="EndAsync"/>, which may redirect it again.</summary>
internal sealed class BrowserVisit(AuthorizeState request)
{
    private readonly TaskCompletionSource<IQueryCollection> _returned =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource<string?> _nextUrl = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task _response = Task.CompletedTask;

    public AuthorizeState Request => request;

    public Task<IQueryCollection> WaitAsync(CancellationToken token) => _returned.Task.WaitAsync(token);

    public async Task RespondAsync(HttpContext http)
    {
        var response = WriteAsync(http.Response);
        _response = response;
        _returned.TrySetResult(http.Request.Query);
        await response;
    }

    /// <summary>Redirects a waiting browser, or shows it the last page. The port may close afterwards.</summary>
    public Task EndAsync(string? nextUrl)
    {
        _nextUrl.TrySetResult(nextUrl);
        return _response.WaitAsync(CancellationToken.None);
    }

    private async Task WriteAsync(HttpResponse response)
    {
        if (await _nextUrl.Task.WaitAsync(CancellationToken.None) is { } url)
        {
            response.Redirect(url);
        }
        else
        {
            await response.WriteAsync("You can close this page. tm shows the result in the terminal.\n");
        }

        await response.CompleteAsync();
    }
}
