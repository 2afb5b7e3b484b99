using System.Buffers.Text;

namespace TimeMachine.Api.Access.Tokens;

/// <summary>Decides whether an access token is valid now, and finds its caller.</summary>
internal sealed class TokenCheck(IssuerSet issuers, TimeProvider clock)
{
    public const int CharsMax = 16 * 1_024;

    private const int SignedDotCount = 2;
    private const int EncryptedDotCount = 4;

    /// <summary>How far the issuer's clock may be ahead. The expiry has no such allowance.</summary>
    private const int ClockErrorMs = 60_000;

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns whether a text begins with an encoded JSON object, and has the parts of a token.</summary>
    public static bool LooksLikeToken(string text) =>
        text is ['e', 'y' or 'w', ..] && text.AsSpan().Count('.') is SignedDotCount or EncryptedDotCount;

    public async ValueTask<KeyMatch> FindAsync(string token)
    {
        if (token.Length > CharsMax)
        {
            return Refused(TokenRefusals.TooLong(CharsMax));
        }

        if (token.AsSpan().Count('.') == EncryptedDotCount)
        {
            return Refused(TokenRefusals.Encrypted);
        }

        if (FindVerified(token) is { } caller)
        {
            return CheckExpiry(caller);
        }

        return ClaimsOf(token) is { } claims
            ? await ChooseIssuerAsync(token, claims)
            : Refused(TokenRefusals.Malformed);
    }

    /// <summary>Returns null unless the claims are a JSON object whose texts are all valid Unicode.</summary>
    private static JsonElement? ClaimsOf(string token)
    {
        try
        {
            var json = Base64Url.DecodeFromChars(token.Split('.')[1]);
            var reader = new Utf8JsonReader(json);
            while (reader.Read())
            {
                if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName)
                {
                    _ = reader.GetString();
                }
            }

            return JsonElement.Parse(json) is { ValueKind: JsonValueKind.Object } claims ? claims : null;
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private Caller? FindVerified(string token)
    {
        var hash = VerifiedTokens.HashOf(token);
        foreach (var issuer in issuers.All)
        {
            if (issuer.Document?.Verified.Find(hash) is { } caller)
            {
                return caller;
            }
        }

        return null;
    }

    /// <summary>The unverified claims choose one entry of the settings. Only its keys and grants are used.</summary>
    private async ValueTask<KeyMatch> ChooseIssuerAsync(string token, JsonElement claims)
    {
        var named = issuers.All.Where(issuer => issuer.Claims.HasIssuer(claims)).ToList();
        if (named.Count == 0)
        {
            return Refused(TokenRefusals.OtherIssuer(issuers.All.Select(static issuer => issuer.Issuer)));
        }

        return named.Find(issuer => issuer.Claims.HasAudience(claims)) is { } chosen
            ? await VerifyAsync(token, claims, chosen)
            : Refused(TokenRefusals.OtherAudience(named.Select(static issuer => issuer.Options)));
    }

    private async ValueTask<KeyMatch> VerifyAsync(string token, JsonElement claims, IssuerWatch issuer)
    {
        // A key that the last reading lacks may be a new one.
        if (issuer.Document is { } known && await CheckAsync(token, claims, issuer.Claims, known) is var match
            && !ReferenceEquals(match.Refusal, TokenRefusals.OtherKey))
        {
            return match;
        }

        return await issuer.ReadAgainAsync() is { } fresh
            ? await CheckAsync(token, claims, issuer.Claims, fresh)
            : new KeyMatch(AccessOutcome.IssuerDown, null) { Refusal = TokenRefusals.IssuerDown };
    }

    private async ValueTask<KeyMatch> CheckAsync(string token, JsonElement claims, ClaimMap map, IssuerDocument keys)
    {
        if (await keys.VerifyAsync(token) is { } refusal)
        {
            return Refused(refusal);
        }

        // The id could be that of another issuer's key.
        if (issuers.All.Length > 1 && keys.LacksKeyIdOf(token))
        {
            return Refused(TokenRefusals.OtherKey);
        }

        if (ClaimMap.TimeMsOf(claims, "nbf") > NowMs + ClockErrorMs)
        {
            return Refused(TokenRefusals.Early);
        }

        if (map.CallerOf(claims) is not { } caller)
        {
            return Refused(TokenRefusals.NoSubject);
        }

        keys.Verified.Add(token, caller);
        return CheckExpiry(caller);
    }

    private KeyMatch CheckExpiry(Caller caller) => caller.ExpiresAtMs > NowMs
        ? new KeyMatch(AccessOutcome.Granted, caller)
        : Refused(TokenRefusals.Expired) with { Caller = caller };

    private static KeyMatch Refused(ErrorReply refusal) => new(AccessOutcome.BadToken, null) { Refusal = refusal };
}
