using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Duende.IdentityModel;
using Duende.IdentityModel.Client;

namespace TimeMachine.Cli.Access;

/// <summary>The person confirms a code on any device, while <c>tm</c> polls the issuer (RFC 8628).</summary>
internal sealed class DeviceFlow(Session session, SignInOffer offer, DiscoveryDocumentResponse discovery)
{
    private const int PauseSecondsMax = 60;
    private const int SlowDownSeconds = 5;
    private const int VerifierBytes = 32;

    public async Task<TokenResponse> RunAsync(IssuerEndpoints endpoints, CancellationToken token)
    {
        var url = discovery.DeviceAuthorizationEndpoint
            ?? throw new SignInException("The issuer does not offer the device flow. Leave out --device.");
        var (challenge, grant) = CreateProof();
        var device = await session.Credentials.Issuer.AuthorizeDeviceAsync(url, offer, challenge, token);
        var page = device.VerificationUriComplete ?? device.VerificationUri;
        if (page is null || device.DeviceCode is null)
        {
            throw new SignInException($"The response of {url} lacks a code or an address.");
        }

        session.Note($"Open this address on any device, and confirm the code {device.UserCode}:\n\n  {page}\n");
        grant.Add(OidcConstants.TokenRequest.DeviceCode, device.DeviceCode);
        return await PollAsync(endpoints, grant, device.Interval, token);
    }

    /// <summary>RFC 8628 has no PKCE. But if Keycloak enforces PKCE for a client, it does so in this flow
    /// too.</summary>
    private (Parameters Challenge, Parameters Proof) CreateProof()
    {
        const string Method = OidcConstants.CodeChallengeMethods.Sha256;
        if (!discovery.CodeChallengeMethodsSupported.Contains(Method))
        {
            return ([], []);
        }

        var verifier = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(VerifierBytes));
        var hash = SHA256.HashData(Encoding.ASCII.GetBytes(verifier));
        var challenge = new Parameters
        {
            { OidcConstants.AuthorizeRequest.CodeChallenge, Base64Url.EncodeToString(hash) },
            { OidcConstants.AuthorizeRequest.CodeChallengeMethod, Method },
        };
        return (challenge, new Parameters { { OidcConstants.TokenRequest.CodeVerifier, verifier } });
    }

    private async Task<TokenResponse> PollAsync(
        IssuerEndpoints endpoints, Parameters grant, int pauseSeconds, CancellationToken token)
    {
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(Math.Clamp(pauseSeconds, 1, PauseSecondsMax)), token);
            try
            {
                return await session.Credentials.Issuer.RequestTokensAsync(
                    endpoints, OidcConstants.GrantTypes.DeviceCode, grant, token);
            }
            catch (SignInException failure) when (failure.Code is "authorization_pending" or "slow_down")
            {
                pauseSeconds += failure.Code == "slow_down" ? SlowDownSeconds : 0;
            }
            catch (SignInException failure) when (failure.IsTransient)
            {
                session.Note($"{failure.Message} tm tries again.");
                pauseSeconds += SlowDownSeconds;
            }
        }
    }
}
