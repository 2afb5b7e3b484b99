namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>The format of a signing secret: <c>whsec_</c> and base64, as in Standard Webhooks.</summary>
public static class SecretRules
{
    /// <summary>The prefix of every secret.</summary>
    public const string Prefix = "whsec_";

    /// <summary>Decodes a secret; returns null if it is malformed or does not have 24 to 64 bytes.</summary>
    public static byte[]? Decode(string? secret)
    {
        if (secret is null || !secret.StartsWith(Prefix, StringComparison.Ordinal) || secret.Any(char.IsWhiteSpace))
        {
            return null;
        }

        var bytes = new byte[Limits.SecretBytesMax];
        return Convert.TryFromBase64String(secret[Prefix.Length..], bytes, out var length)
            && length >= Limits.SecretBytesMin ? bytes[..length] : null;
    }
}
