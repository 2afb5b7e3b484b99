using TimeMachine.Api.Access.Tokens;

namespace TimeMachine.Api.Endpoints.Keys;

/// <summary>An issuer whose tokens are accepted.</summary>
/// <param name="Issuer" example="https://login.example/company">The value of the claim <c>iss</c>.</param>
/// <param name="Audience" example="time-machine">The audience that its tokens must have.</param>
/// <param name="AudienceClaim" example="aud">The claim that holds the audience.</param>
internal sealed record AcceptedIssuerResponse(string Issuer, string Audience, string AudienceClaim)
{
    public static AcceptedIssuerResponse Of(IssuerWatch watch) =>
        new(watch.Issuer, watch.Options.Audience, watch.Options.AudienceClaim);
}
