namespace TimeMachine.Cli.Access;

/// <summary>The response of <c>GET /sign-in</c>.</summary>
internal sealed record SignInOffer(
    bool Enabled,
    string? Issuer = null,
    string? Audience = null,
    string? ClientId = null,
    string? Scope = null,
    Dictionary<string, string>? Parameters = null,
    int LoginPort = 0,
    List<AcceptedIssuer>? Accepted = null)
{
    public static async Task<SignInOffer> ReadAsync(Session session)
    {
        var anonymous = session.Connect(session.Target.Urls, session.RetryFor, key: "");
        var response = await anonymous.SendAsync(new(HttpMethod.Get, "/sign-in"), session.Token);
        return response.Read(CliJson.Default.SignInOffer);
    }
}

/// <summary>An issuer and an audience whose tokens a node accepts.</summary>
internal sealed record AcceptedIssuer(string? Issuer, string? Audience, string AudienceClaim);
