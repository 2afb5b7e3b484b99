using Duende.IdentityModel;
using Duende.IdentityModel.Client;

namespace TimeMachine.Cli.Access;

/// <summary>Supplies the access tokens of one run, from a token file or from a stored sign-in.</summary>
internal sealed class Credentials(Session session) : IDisposable
{
    private const string SignInAgain = "Run 'tm login'.";

    /// <summary>Held from the use of a refresh token until its successor is stored.</summary>
    private readonly SemaphoreSlim _refreshing = new(1);

    private readonly Lazy<IssuerClient> _issuer = new(() => new IssuerClient(session.CreateIssuerNetwork()));
    private bool _isChecked;

    public IssuerClient Issuer => _issuer.Value;

    public SignInFile SignIns => field ??= new SignInFile(session.Profiles);

    /// <summary>The token that a provider has supplied last.</summary>
    public string? LastToken { get; private set; }

    /// <summary>Returns the provider for one client; null if the run has a key, or no token for these addresses.
    /// </summary>
    public Func<CancellationToken, Task<string>>? ProviderFor(IReadOnlyList<string> urls)
    {
        if (session.Target.Key is not null)
        {
            return null;
        }

        if (session.Target.TokenFile is { } path)
        {
            return async token => LastToken = await TokenFile.ReadAsync(path, token);
        }

        // A client asks again only if its token is old or was refused, so it must then get another one.
        string? last = null;
        return SignIns.Find(urls) is null ? null : async token => LastToken = last = await NextAsync(urls, last, token);
    }

    /// <summary>Fails at once for a wrong token file or a sign-in that has ended. A client would keep trying.</summary>
    public async Task CheckAsync()
    {
        var provider = _isChecked ? null : ProviderFor(session.Target.Urls);
        _isChecked = true;
        try
        {
            await (provider?.Invoke(session.Token) ?? Task.CompletedTask);
        }
        catch (SignInException failure) when (failure.IsTransient)
        {
            session.Note($"{failure.Message} tm tries again.");
        }
    }

    /// <summary>Waits for an open renewal, and lets no further one begin. Otherwise the process could end after the
    /// issuer has replaced the refresh token, and before the new one is stored.</summary>
    public Task FinishAsync() => _refreshing.WaitAsync();

    public void Dispose()
    {
        _refreshing.Dispose();
        if (_issuer.IsValueCreated)
        {
            Issuer.Dispose();
        }
    }

    private static bool IsUsable(SignIn signIn, string? last) =>
        signIn.AccessToken != last && TimeProvider.System.GetUtcNow() < signIn.ExpiresAt;

    private async Task<string> NextAsync(IReadOnlyList<string> urls, string? last, CancellationToken token)
    {
        var signIn = Stored(urls);
        if (IsUsable(signIn, last))
        {
            return signIn.AccessToken;
        }

        // Another process may renew the token while this one waits for the lock.
        using var held = await SignIns.LockAsync(token);
        signIn = Stored(urls);
        return IsUsable(signIn, last) ? signIn.AccessToken : await RefreshAsync(signIn, token);
    }

    private SignIn Stored(IReadOnlyList<string> urls) =>
        SignIns.Find(urls) ?? throw new SignInException($"You have signed out. {SignInAgain}");

    private async Task<string> RefreshAsync(SignIn signIn, CancellationToken token)
    {
        var ended = $"Your sign-in to {signIn} has ended. {SignInAgain}";
        var refreshToken = signIn.RefreshToken ?? throw new SignInException(ended);
        var grant = new Parameters { { OidcConstants.TokenRequest.RefreshToken, refreshToken } };
        await _refreshing.WaitAsync(token);
        try
        {
            // A canceled request could use up the refresh token.
            var tokens = await Issuer.RequestTokensAsync(
                signIn.Issuer, OidcConstants.GrantTypes.RefreshToken, grant, CancellationToken.None);
            SignIns.Save(signIn with
            {
                AccessToken = tokens.AccessToken!,
                ExpiresAt = SignIn.ExpiryOf(tokens),
                RefreshToken = tokens.RefreshToken ?? refreshToken,
            });
            return tokens.AccessToken!;
        }
        catch (SignInException failure) when (!failure.IsTransient)
        {
            // Entra ID ends a session with interaction_required. Only invalid_grant proves that the token is useless.
            if (failure.Code == OidcConstants.TokenErrors.InvalidGrant)
            {
                SignIns.Save(signIn with { RefreshToken = null });
            }

            throw new SignInException($"{failure.Message} {ended}");
        }
        finally
        {
            _refreshing.Release();
        }
    }
}
