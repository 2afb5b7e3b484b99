namespace TimeMachine.Client;

/// <summary>Reads signing secrets in the forms that the libraries for Standard Webhooks accept.</summary>
internal static class SigningSecrets
{
    private const string Prefix = "whsec_";
    private const int KeyBytesMin = 24;

    /// <summary>Returns the key of a secret, which may lack the prefix <c>whsec_</c> and the padding.</summary>
    /// <returns>Null if the secret is not the base64 of at least 24 bytes.</returns>
    public static byte[]? Decode(string? secret)
    {
        var text = string.Concat((secret ?? "").Where(static character => !char.IsWhiteSpace(character)));
        text = text[(text.StartsWith(Prefix, StringComparison.Ordinal) ? Prefix.Length : 0)..].TrimEnd('=');
        var key = new byte[text.Length];
        return Convert.TryFromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='), key, out var keyBytes)
            && keyBytes >= KeyBytesMin ? key[..keyBytes] : null;
    }

    /// <summary>Returns a secret in the form that the cluster requires; null if it is malformed.</summary>
    public static string? Normalize(string? secret) =>
        Decode(secret) is { } key ? Prefix + Convert.ToBase64String(key) : null;
}
