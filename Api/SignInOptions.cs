namespace TimeMachine.Api;

/// <summary>Settings for the tokens of an OpenID Connect issuer.</summary>
public sealed class SignInOptions
{
    /// <summary>Tells issuers apart: a caller is <c>oidc-NAME:SUBJECT</c>, or <c>oidc:SUBJECT</c> without a name.
    /// Up to 32 lower-case letters, digits and hyphens.</summary>
    public string Name { get; set; } = "";

    /// <summary>The issuer's address, with HTTPS unless it is on loopback. Default: none, so tokens are refused.
    /// </summary>
    public string Issuer { get; set; } = "";

    /// <summary>The value that a token must have in its <see cref="AudienceClaim"/>.</summary>
    public string Audience { get; set; } = "";

    /// <summary>The claim that holds the audience, written like <see cref="GrantOptions.Claim"/>.</summary>
    public string AudienceClaim { get; set; } = "aud";

    /// <summary>The scopes that claims give: 1 to 1,000 entries. A token has those of all entries that match.</summary>
    public IList<GrantOptions> Grants { get; } = [];

    /// <summary>The claim that names the subject in logs. A token without it is named by <c>sub</c>.</summary>
    public string NameClaim { get; set; } = "sub";

    /// <summary>The public client of the console and <c>tm</c>. Default: none, so only services use tokens.</summary>
    public string ClientId { get; set; } = "";

    /// <summary>The OAuth scope that the console and <c>tm</c> ask for.</summary>
    public string RequestScope { get; set; } = "openid profile offline_access";

    /// <summary>Further parameters of their authorization request, written as a query: <c>audience=jobs</c>.</summary>
    public string RequestParameters { get; set; } = "";

    /// <summary>Further parameters of the console's sign-out, written as a query.</summary>
    public string SignOutParameters { get; set; } = "";

    /// <summary>The port of 127.0.0.1 to which the browser returns in <c>tm login</c>. Default: 0, a free one.
    /// </summary>
    public int LoginPort { get; set; }

    /// <summary>The address of the discovery document. Default: the well-known path under <see cref="Issuer"/>, or no
    /// document if <see cref="KeysUrl"/> or <see cref="KeysFile"/> is set.</summary>
    public string DocumentUrl { get; set; } = "";

    /// <summary>Where this process reads the public keys. Default: the document's <c>jwks_uri</c>.</summary>
    public string KeysUrl { get; set; } = "";

    /// <summary>A file with the public keys, as a JSON Web Key Set of up to 1 MiB. It may change.</summary>
    public string KeysFile { get; set; } = "";

    /// <summary>A file with the bearer token for requests for the document and the keys. It may change.</summary>
    public string TokenFile { get; set; } = "";

    /// <summary>The PEM file with the authorities of the issuer's certificate. Default: those of the system.</summary>
    public string AuthorityFile { get; set; } = "";

    internal bool IsEnabled => Issuer.Length > 0;

    internal bool NamesKeys => KeysUrl.Length > 0 || KeysFile.Length > 0;

    /// <summary>Returns whether others on the network can neither read nor change the traffic to an address.</summary>
    internal static bool IsProtected(string? address) => Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && (uri.Scheme == Uri.UriSchemeHttps || (uri.Scheme == Uri.UriSchemeHttp && uri.IsLoopback));

    internal bool IsIssuer(string? name) => name?.TrimEnd('/') == Issuer.TrimEnd('/');

    internal bool IsAudience(string name) => name == Audience || name == Audience + "/" || name + "/" == Audience;
}
