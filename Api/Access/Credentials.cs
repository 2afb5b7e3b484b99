using Microsoft.Extensions.Primitives;
using TimeMachine.Api.Access.Tokens;

namespace TimeMachine.Api.Access;

/// <summary>Finds the caller of a request by its API key or its token, or by the key of its Orleans client.
/// </summary>
internal sealed class Credentials(IssuerSet issuers, KeyRing keys, TokenCheck tokens)
{
    public async ValueTask<KeyMatch> FindAsync(HttpRequest request)
    {
        if (request.HttpContext.Features.Get<ClientKey>() is { } ofConnection)
        {
            return ofConnection.Match;
        }

        var header = request.Headers.Authorization;
        if (!issuers.All.IsEmpty && TokenOf(header) is { } token)
        {
            return await tokens.FindAsync(token);
        }

        var match = await keys.FindAsync(header);
        return match.Outcome == AccessOutcome.UnknownKey && TokenOf(header) is not null
            ? new KeyMatch(AccessOutcome.BadToken, null) { Refusal = TokenRefusals.NoIssuer }
            : match;
    }

    /// <summary>Checks again for a request that has been open for a while.</summary>
    public async ValueTask<bool> AreValidAsync(HttpRequest request) =>
        (await FindAsync(request)).Outcome == AccessOutcome.Granted;

    // An operator may have chosen any text as a key. Stored keys have no dots.
    private string? TokenOf(StringValues header) =>
        KeyRing.BearerOf(header) is { } text && TokenCheck.LooksLikeToken(text) && !keys.IsInSettings(text)
            ? text
            : null;
}
