using System.Net;
using Duende.IdentityModel.Client;

namespace TimeMachine.Cli.Access;

/// <summary>The requests of <c>tm</c> to an issuer. Each one fails with <see cref="SignInException"/>.</summary>
internal sealed class IssuerClient(HttpMessageHandler network) : IDisposable
{
    public static readonly TimeSpan RequestMax = TimeSpan.FromSeconds(20);

    private const int ResponseBytesMax = 1024 * 1024;

    private readonly HttpClient _http = new(network)
    {
        Timeout = RequestMax,
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    /// <summary>Reads the issuer's endpoints. They need HTTPS, except on loopback.</summary>
    public async Task<DiscoveryDocumentResponse> DiscoverAsync(string issuer, CancellationToken token)
    {
        // Large issuers, such as Entra ID, have endpoints outside of their own address.
        var policy = new DiscoveryPolicy { ValidateEndpoints = false, LoopbackAddresses = { "::1" } };
        using var request = new DiscoveryDocumentRequest { Address = issuer, Policy = policy };
        return await SendAsync(request, () => _http.GetDiscoveryDocumentAsync(request, token));
    }

    public async Task<DeviceAuthorizationResponse> AuthorizeDeviceAsync(
        string url, SignInOffer offer, Parameters challenge, CancellationToken token)
    {
        using var request = RequestOf<DeviceAuthorizationRequest>(url, offer.ClientId!);
        request.Scope = offer.Scope;
        request.Parameters.AddRange(offer.Parameters ?? []);
        request.Parameters.AddRange(challenge);
        return await SendAsync(request, () => _http.RequestDeviceAuthorizationAsync(request, token));
    }

    public async Task<TokenResponse> RequestTokensAsync(
        IssuerEndpoints issuer, string grantType, Parameters grant, CancellationToken token)
    {
        using var request = RequestOf<TokenRequest>(issuer.TokenUrl, issuer.ClientId);
        request.GrantType = grantType;
        request.Parameters.AddRange(grant);
        request.Parameters.AddOptional("resource", issuer.Resource);
        var tokens = await SendAsync(request, () => _http.RequestTokenAsync(request, token));
        return AccessToken.Find(tokens.AccessToken) is null
            ? throw new SignInException($"{issuer.TokenUrl} has returned no access token of up to 16 KiB.")
            : tokens;
    }

    public async Task RevokeAsync(string url, string clientId, string refreshToken, CancellationToken token)
    {
        using var request = RequestOf<TokenRevocationRequest>(url, clientId);
        request.Token = refreshToken;
        request.TokenTypeHint = "refresh_token";
        await SendAsync(request, () => _http.RevokeTokenAsync(request, token));
    }

    public void Dispose() => _http.Dispose();

    private static T RequestOf<T>(string url, string clientId)
        where T : ProtocolRequest, new() =>
        new() { Address = url, ClientId = clientId, ClientCredentialStyle = ClientCredentialStyle.PostBody };

    private static async Task<T> SendAsync<T>(ProtocolRequest request, Func<Task<T>> sendAsync)
        where T : ProtocolResponse
    {
        try
        {
            var response = await sendAsync();
            return response.IsError ? throw FailureOf(request.Address, response) : response;
        }
        catch (OperationCanceledException error) when (error.InnerException is TimeoutException)
        {
            throw new SignInException($"The issuer at {request.Address} has timed out.") { IsTransient = true };
        }
        catch (InvalidOperationException error)
        {
            // The library throws this for a malformed address, and for JSON that is no object.
            throw new SignInException($"'{request.Address}' is not the address of an issuer. {error.Message}");
        }
    }

    private static SignInException FailureOf(string? url, ProtocolResponse response)
    {
        var code = response.TryGet("error");
        var reason = code is null
            ? CauseOf(response)
            : $"{response.TryGet("error_description")} ({code})".TrimStart();

        // An issuer refuses with an OAuth error, or like Glewlwyd with an empty 400. Anything else may be a proxy's.
        var isRefusal = code is not null || response is { HttpStatusCode: HttpStatusCode.BadRequest, Raw: null or "" };
        return new SignInException($"A request to the issuer at {url} has failed: {reason.TrimEnd('.')}.")
        {
            Code = code,
            IsTransient = !isRefusal
                || response.HttpStatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError,
        };
    }

    private static string CauseOf(ProtocolResponse response) => response.Exception is JsonException
        ? "its response is not JSON"
        : response.Exception?.GetBaseException().Message ?? response.Error ?? $"{response.HttpStatusCode}";
}
