using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace TimeMachine.Api.Access.Tokens;

/// <summary>One reading of the issuer's description and public keys.</summary>
/// <remarks>Only this class uses Microsoft.IdentityModel, because the test server loads the assembly without it.
/// </remarks>
internal sealed class IssuerDocument
{
    /// <summary>With a symmetric algorithm, each reader of the published key could sign tokens.</summary>
    private static readonly string[] Algorithms =
        ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    private readonly JsonWebTokenHandler _handler = new();
    private readonly TokenValidationParameters _rules;
    private readonly List<string?> _keyIds = [];

    private IssuerDocument(string issuer, OpenIdConnectConfiguration? description, IList<SecurityKey> keys)
    {
        Issuer = description?.Issuer ?? issuer;
        string?[] endpoints = [description?.TokenEndpoint, description?.RevocationEndpoint];
        Endpoints = [.. endpoints.OfType<string>().Where(SignInOptions.IsProtected)];
        foreach (var key in keys)
        {
            _keyIds.Add(key.KeyId);
        }

        _rules = new TokenValidationParameters
        {
            // Without a discovery document, it is unknown whether the issuer's name ends with a slash.
            ValidIssuers = description is null ? [issuer.TrimEnd('/'), issuer.TrimEnd('/') + "/"] : [Issuer],
            ValidAlgorithms = Algorithms,

            // A key id is only a hint (RFC 7515, 4.1.4). If it is unknown, each key of this issuer is tried.
            IssuerSigningKeys = keys,
            TryAllIssuerSigningKeys = true,

#pragma warning disable CA5404 // TokenCheck chooses the issuer by the audience, which may be in another claim than aud.
            ValidateAudience = false,
#pragma warning restore CA5404

            // TokenCheck compares the times at each request, also for tokens that it remembers.
            LifetimeValidator = static (_, expires, _, _) => expires is not null,

            // The shared cache would keep a verifier for each key of each reading.
            CryptoProviderFactory = new CryptoProviderFactory { CacheSignatureProviders = false },
        };
    }

    public string Issuer { get; }

    /// <summary>The addresses that the console calls.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    /// <summary>Why the configured discovery document could not be read; null if there was no error.</summary>
    public string? DescriptionFailure { get; private init; }

    /// <summary>The tokens that these keys have verified. A withdrawn key takes its tokens with it.</summary>
    public VerifiedTokens Verified { get; } = new();

    /// <exception cref="InvalidDataException">A source cannot be read, or does not fit the settings.</exception>
    public static async Task<IssuerDocument> ReadAsync(SignInOptions options, CancellationToken stop)
    {
        var source = new IssuerSource(options);
        OpenIdConnectConfiguration? description = null;
        string? failure = null;
        try
        {
            description = await source.ReadDocumentAsync(stop) is { } json ? DescriptionOf(json, options) : null;
        }
        // If KeysUrl or KeysFile is set, only the console needs the discovery document.
        catch (Exception error) when (
            options.NamesKeys && !stop.IsCancellationRequested && error is not OutOfMemoryException)
        {
            failure = error.Message;
        }

        var keys = KeysOf(await source.ReadKeysAsync(description?.JwksUri, stop));
        return new IssuerDocument(options.Issuer, description, keys) { DescriptionFailure = failure };
    }

    /// <summary>Checks the signature and the issuer of a token. Returns null if they are right.</summary>
    /// <remarks>The state machine of an await could not be loaded without the library.</remarks>
    public Task<ErrorReply?> VerifyAsync(string token) => _handler.ValidateTokenAsync(token, _rules).ContinueWith(
        done => done.Result.IsValid ? null : RefusalOf(done.Result.Exception, token),
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    /// <summary>Returns whether a verified token names a key id, and all keys have other ids.</summary>
    public bool LacksKeyIdOf(string token) =>
        _handler.ReadJsonWebToken(token).Kid is { Length: > 0 } id
        && _keyIds.TrueForAll(known => !string.IsNullOrEmpty(known) && known != id);

    private static OpenIdConnectConfiguration DescriptionOf(string json, SignInOptions options)
    {
        var description = new OpenIdConnectConfiguration(json);
        return options.IsIssuer(description.Issuer)
            ? description
            : throw new InvalidDataException(
                $"It calls itself '{description.Issuer}'. Issuer must be the same. "
                + "For an inner address, set DocumentUrl.");
    }

    private static IList<SecurityKey> KeysOf(string json)
    {
        const string Expected = """Expected is a JSON Web Key Set: {"keys":[{"kty":"RSA","use":"sig",...}]}.""";
        try
        {
            return new JsonWebKeySet(json).GetSigningKeys() is { Count: > 0 } keys
                ? keys
                : throw new InvalidDataException($"There is no RSA or ECDSA key for signatures. {Expected}");
        }
        catch (ArgumentException)
        {
            // The library's message repeats the text, which may be a private key that was named by mistake.
            throw new InvalidDataException($"The text is not strict JSON, or has another form. {Expected}");
        }
    }

    private ErrorReply RefusalOf(Exception error, string token) => error switch
    {
        SecurityTokenInvalidIssuerException => TokenRefusals.OtherIssuer(Issuer),
        SecurityTokenInvalidLifetimeException => TokenRefusals.NoExpiry,
        SecurityTokenValidationException => RefusalOfSignature(_handler.ReadJsonWebToken(token)),
        _ => TokenRefusals.Malformed,
    };

    /// <summary>The token is refused in any case. Its unverified content only chooses the message.</summary>
    private ErrorReply RefusalOfSignature(JsonWebToken token)
    {
        if (!token.IsSigned || !Algorithms.Contains(token.Alg))
        {
            return TokenRefusals.Unsigned;
        }

        return _rules.ValidIssuers.Contains(token.Issuer) ? TokenRefusals.OtherKey : TokenRefusals.OtherIssuer(Issuer);
    }
}
