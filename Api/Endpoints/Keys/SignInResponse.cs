namespace TimeMachine.Api.Endpoints.Keys;

/// <summary>The issuers of tokens. All fields but <c>accepted</c> describe the first one.</summary>
/// <param name="Enabled">Whether tokens are accepted. If not, the other fields are absent.</param>
internal sealed record SignInResponse(bool Enabled)
{
    /// <summary>The address of the OpenID Connect issuer.</summary>
    /// <example>https://login.example/company</example>
    public string? Issuer { get; init; }

    /// <summary>The audience that a token must have.</summary>
    /// <example>time-machine</example>
    public string? Audience { get; init; }

    /// <summary>The public client with which people sign in. Absent if only services use tokens.</summary>
    /// <example>time-machine-console</example>
    public string? ClientId { get; init; }

    /// <summary>The OAuth scope to ask for.</summary>
    /// <example>openid profile offline_access</example>
    public string? Scope { get; init; }

    /// <summary>Further parameters of the authorization request.</summary>
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }

    /// <summary>Further parameters of the request that ends the session at the issuer.</summary>
    public IReadOnlyDictionary<string, string>? SignOutParameters { get; init; }

    /// <summary>The port of 127.0.0.1 to which the issuer lets a browser return. Absent for any port.</summary>
    /// <example>8400</example>
    public int? LoginPort { get; init; }

    /// <summary>All issuers and audiences whose tokens are accepted.</summary>
    public IReadOnlyList<AcceptedIssuerResponse>? Accepted { get; init; }
}
