using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using Duende.IdentityModel;
using Duende.IdentityModel.Client;
using Duende.IdentityModel.OidcClient;
using Microsoft.AspNetCore.Http;
using TimeMachine.Cli.Local;

namespace TimeMachine.Cli.Access;

/// <summary>The code flow with PKCE. The browser returns to a port on loopback (RFC 8252).</summary>
internal sealed class BrowserFlow(
    Session session, SignInOffer offer, DiscoveryDocumentResponse discovery, IssuerEndpoints endpoints)
{
    private const string RedirectPath = "/signed-in";
    private const int NonceChars = 32;

    private volatile BrowserVisit? _visit;

    /// <summary>An issuer may ignore offline_access without prompt=consent (OpenID Connect Core, section 11). The first
    /// request omits the prompt, because Entra ID would block users who are not allowed to consent.</summary>
    private bool MayAskForConsent =>
        Lacks(OidcConstants.AuthorizeRequest.Prompt, OidcConstants.StandardScopes.OfflineAccess);

    /// <summary>Saves the first token at once, because the browser may never return from the consent page.</summary>
    public async Task<SavedSignIn> RunAsync(
        int port, Func<TokenResponse, Task<SavedSignIn>> save, CancellationToken token)
    {
        await using var listener = await Recipient.StartAsync(port, HandleAsync);
        var redirect = new Uri(new Uri(listener.Url), RedirectPath);
        var first = await PrepareAsync(redirect, prompt: null, token);
        var url = first.Request.StartUrl;
        session.Note($"Sign in with a browser on this machine, or run 'tm login --device':\n\n  {url}\n");
        OpenBrowser(url);
        try
        {
            var saved = await save(await RedeemAsync(first, token));
            if (saved.SignIn.RefreshToken is not null || !MayAskForConsent)
            {
                return saved;
            }

            return await AskForConsentAsync(first, redirect, token) is { } tokens ? await save(tokens) : saved;
        }
        finally
        {
            await _visit!.EndAsync(nextUrl: null);
            await listener.StopAsync();
        }
    }

    /// <summary>Returns whether the settings request a scope without a parameter that belongs to it.</summary>
    private bool Lacks(string parameter, string scope) =>
        (offer.Scope ?? "").Split(' ').Contains(scope) && offer.Parameters?.ContainsKey(parameter) != true;

    /// <summary>Sends the waiting browser back to the issuer. Returns null if that gives no tokens.</summary>
    private async Task<TokenResponse?> AskForConsentAsync(BrowserVisit first, Uri redirect, CancellationToken token)
    {
        var second = await PrepareAsync(redirect, OidcConstants.PromptModes.Consent, token);
        session.Note("Your token is saved. To stay signed in after it expires, give your consent in the browser "
            + "if the issuer asks for it. Ctrl+C skips that.");
        await first.EndAsync(second.Request.StartUrl);
        try
        {
            return await RedeemAsync(second, token);
        }
        catch (OperationCanceledException)
        {
            session.Note("The browser has not returned. tm keeps the first token.");
            return null;
        }
        catch (SignInException failure)
        {
            session.Note($"{failure.Message} tm keeps the first token.");
            return null;
        }
    }

    private async Task<TokenResponse> RedeemAsync(BrowserVisit visit, CancellationToken token)
    {
        var grant = new Parameters
        {
            { OidcConstants.TokenRequest.Code, CodeOf(await visit.WaitAsync(token)) },
            { OidcConstants.TokenRequest.CodeVerifier, visit.Request.CodeVerifier },
            { OidcConstants.TokenRequest.RedirectUri, visit.Request.RedirectUri },
        };
        return await session.Credentials.Issuer.RequestTokensAsync(
            endpoints, OidcConstants.GrantTypes.AuthorizationCode, grant, token);
    }

    private async Task<BrowserVisit> PrepareAsync(Uri redirect, string? prompt, CancellationToken token)
    {
        var client = new OidcClient(new OidcClientOptions
        {
            ClientId = offer.ClientId,
            Scope = offer.Scope,
            RedirectUri = redirect.AbsoluteUri,
            ProviderInformation = new ProviderInformation
            {
                IssuerName = discovery.Issuer,
                KeySet = discovery.KeySet,
                TokenEndpoint = discovery.TokenEndpoint,
                AuthorizeEndpoint = discovery.AuthorizeEndpoint
                    ?? throw new SignInException("The issuer has no authorization endpoint. Try 'tm login --device'."),
            },
        });
        var parameters = new Parameters(offer.Parameters ?? []);
        if (Lacks(OidcConstants.AuthorizeRequest.Nonce, OidcConstants.StandardScopes.OpenId))
        {
            // Glewlwyd requires a nonce. It is not verified, because tm does not use the ID token that contains it.
            parameters.Add(OidcConstants.AuthorizeRequest.Nonce, RandomNumberGenerator.GetHexString(NonceChars));
        }

        if (prompt is not null)
        {
            parameters.Add(OidcConstants.AuthorizeRequest.Prompt, prompt);
        }

        _visit = new BrowserVisit(await client.PrepareLoginAsync(parameters, token));
        return _visit;
    }

    /// <summary>Any web page can reach the port. A request without the state must not end the sign-in.</summary>
    private async Task HandleAsync(HttpContext http)
    {
        http.Response.ContentType = "text/plain; charset=utf-8";
        http.Response.Headers.CacheControl = "no-store";
        if (http.Request.Path != RedirectPath || _visit is not { } visit
            || http.Request.Query["state"] != visit.Request.State)
        {
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
            await http.Response.WriteAsync("This request does not belong to the running 'tm login'.\n");
            return;
        }

        await visit.RespondAsync(http);
    }

    private string CodeOf(IQueryCollection response)
    {
        // RFC 9207: the code of one issuer must not reach the token endpoint of another one.
        if (response.TryGetValue("iss", out var issuer) && issuer != discovery.Issuer)
        {
            throw new SignInException($"The browser has returned from {issuer} instead of {discovery.Issuer}.");
        }

        var reason = $"{response["error_description"]} ({response["error"]})".TrimStart();
        return response["code"] is [{ Length: > 0 } code]
            ? code
            : throw new SignInException($"The issuer has refused the sign-in: {reason}.");
    }

    private void OpenBrowser(string url)
    {
        var program = session.Terminal.Variable("BROWSER");
        if (program is null && !session.Terminal.IsInteractive)
        {
            return;
        }

        try
        {
            using var browser = Process.Start(
                program is null ? new ProcessStartInfo(url) { UseShellExecute = true } : new(program, [url]));
        }
        catch (Win32Exception)
        {
            session.Note("No browser could be started. Open the address yourself.");
        }
    }
}
