using Microsoft.AspNetCore.WebUtilities;
using TimeMachine.Api.Access.Tokens;

namespace TimeMachine.Api.Endpoints.Keys;

/// <summary>Tells the console and <c>tm</c> where people sign in.</summary>
internal sealed class SignInEndpoints(IssuerSet issuers)
{
    public void Map(RouteGroupBuilder api) =>
        api.MapGet("/sign-in", Describe).WithName("getSignIn").RequireScope(ApiScope.None);

    /// <summary>Where can I get a token?</summary>
    /// <remarks>Names the OpenID Connect issuers whose access tokens can be sent instead of a key.</remarks>
    private ApiResult<SignInResponse> Describe()
    {
        if (issuers.All is not [var first, ..])
        {
            return new(new SignInResponse(Enabled: false));
        }

        var signIn = first.Options;
        return new(new SignInResponse(Enabled: true)
        {
            Issuer = first.Issuer,
            Audience = signIn.Audience,
            ClientId = signIn.ClientId.Length > 0 ? signIn.ClientId : null,
            Scope = signIn.RequestScope,
            Parameters = ParametersOf(signIn.RequestParameters),
            SignOutParameters = ParametersOf(signIn.SignOutParameters),
            LoginPort = signIn.LoginPort > 0 ? signIn.LoginPort : null,
            Accepted = [.. issuers.All.Select(AcceptedIssuerResponse.Of)],
        });
    }

    private static Dictionary<string, string>? ParametersOf(string query) => QueryHelpers.ParseNullableQuery(query)
        ?.ToDictionary(static pair => pair.Key, static pair => pair.Value.ToString());
}
