using System.Buffers.Text;
using System.Text.RegularExpressions;

namespace TimeMachine.Client;

/// <summary>Reads the text of an access token. Only a node verifies it.</summary>
internal static partial class AccessToken
{
    public const int CharsMax = 16 * 1024;

    /// <summary>Returns the token without white space and the start of its header; null if the text is no token.
    /// </summary>
    public static string? Find(string? text) =>
        Line().Match(text ?? "").Groups["token"] is { Length: > 0 and <= CharsMax } token ? token.Value : null;

    /// <summary>Returns the seconds until a JWT expires; null if the token does not say.</summary>
    public static double? SecondsLeft(string token, DateTimeOffset now)
    {
        if (token.Split('.') is not [_, var claims, _])
        {
            return null;
        }

        try
        {
            using var json = JsonDocument.Parse(Base64Url.DecodeFromChars(claims));
            return json.RootElement.TryGetProperty("exp", out var expiry)
                ? expiry.GetDouble() - (now - DateTimeOffset.UnixEpoch).TotalSeconds
                : null;
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException)
        {
            // The node will say what is wrong with the token.
            return null;
        }
    }

    /// <summary>Removes each JWT from a message.</summary>
    public static string Redact(string message) => Jwt().Replace(message, "[token]");

    [GeneratedRegex(@"^\uFEFF?\s*(?i:Authorization:\s*)?(?i:Bearer\s+)?(?<token>[A-Za-z0-9._~+/=-]+)\s*$")]
    private static partial Regex Line();

    [GeneratedRegex("eyJ[A-Za-z0-9._-]{16,}")]
    private static partial Regex Jwt();
}
