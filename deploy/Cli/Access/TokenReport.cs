using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Access;

/// <summary>Explains a refusal: the claims of the token beside the issuers that the node accepts.</summary>
/// <remarks>The claims are safe to print, because they give no access without the signature.</remarks>
internal static class TokenReport
{
    private const string Opaque = "is opaque or encrypted, but a node needs a signed JWT. Most "
        + "issuers give one only for a registered audience: see Api:SignIn:RequestScope and RequestParameters.";

    /// <summary>Any text can be an API key, so its form does not distinguish it from an opaque token.</summary>
    private const string KeyOrOpaque = "If the token file holds an API key, that key is wrong or no longer valid.\n"
        + $"If it holds an access token, that token {Opaque}";

    private static readonly JsonSerializerOptions Readable =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static bool IsJwt(string token) => ClaimsOf(token) is not null;

    /// <summary>Does nothing unless a node has refused the token of this run.</summary>
    public static async Task ExplainAsync(TimeMachineException failure, Session session)
    {
        if (failure.Code is not ("E024" or "E025"))
        {
            return;
        }

        // A token may be given as a key, and a token file may hold a key.
        var supplied = session.Credentials.LastToken;
        if ((supplied ?? AccessToken.Find(session.Target.Key)) is { } token
            && (IsJwt(token) || (supplied is not null && failure.Code == "E024")))
        {
            var mayBeKey = session.Target.TokenFile is not null && !IsJwt(token);
            session.Note(mayBeKey ? KeyOrOpaque : Describe(token));
            session.Note(await DescribeNodeAsync(session));
        }
    }

    public static string Describe(string token)
    {
        if (ClaimsOf(token) is not { } claims)
        {
            return $"The access token {Opaque}";
        }

        List<string> lines = ["The token has these claims:"];
        foreach (var name in ((string[])["iss", "aud"]).Union(claims.Keys))
        {
            lines.Add(Output.Printable($"  {name}: {claims.GetValueOrDefault(name, "(none)")}"));
        }

        if (claims.GetValueOrDefault("_claim_names", "").Contains("\"groups\":", StringComparison.Ordinal)
            || claims.GetValueOrDefault("hasgroups") == "true")
        {
            lines.Add("The issuer has left out the groups, as Entra ID does above 200. Grant by roles instead.");
        }

        return AccessToken.Redact(string.Join('\n', lines));
    }

    public static string Describe(SignInOffer offer)
    {
        var lines = (offer.Accepted ?? [])
            .Select(static entry => $"\n  iss: \"{entry.Issuer}\" with {entry.AudienceClaim}: \"{entry.Audience}\"");
        return offer.Enabled ? "The node accepts:" + string.Concat(lines) : "The node accepts only API keys.";
    }

    private static async Task<string> DescribeNodeAsync(Session session)
    {
        try
        {
            return Describe(await SignInOffer.ReadAsync(session));
        }
        catch (Exception error) when (
            error is TimeMachineException or InvalidDataException or OperationCanceledException)
        {
            return $"The node's issuers cannot be read. {error.Message}";
        }
    }

    /// <summary>Returns the JSON of each claim; null if the token is no signed JWT.</summary>
    private static Dictionary<string, string>? ClaimsOf(string token)
    {
        try
        {
            return token.Split('.') is [_, var part, _] && JsonNode.Parse(Base64Url.DecodeFromChars(part)) is { } claims
                ? claims.AsObject().ToDictionary(
                    static claim => claim.Key, static claim => claim.Value?.ToJsonString(Readable) ?? "null")
                : null;
        }
        catch (Exception error) when (
            error is FormatException or JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
