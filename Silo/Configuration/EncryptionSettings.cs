namespace TimeMachine.Silo.Configuration;

/// <summary>The keys that encrypt the credentials of routes.</summary>
public sealed class EncryptionSettings
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "TimeMachine:Encryption";

    private const int KeyBytes = 32;

    /// <summary>A file with one key on each line: 32 random bytes in Base64. The first one encrypts; each can decrypt.
    /// By default there is no file: the first node generates a key and stores it in the SQL database.</summary>
    public string KeyFile { get; set; } = "";

    /// <summary>Reads the keys; empty if no file is set.</summary>
    /// <exception cref="BadSettingsException">The file cannot be read, or a line is not a key. The message never
    /// contains a part of a key.</exception>
    internal IReadOnlyList<byte[]> ReadKeys()
    {
        if (KeyFile.Length == 0)
        {
            return [];
        }

        try
        {
            byte[][] keys =
            [
                .. File.ReadLines(KeyFile).Where(line => !string.IsNullOrWhiteSpace(line))
                    .Select(Convert.FromBase64String),
            ];
            return keys.Length > 0 && Array.TrueForAll(keys, key => key.Length == KeyBytes)
                ? keys
                : throw Refusal("each line must be 32 bytes in Base64, as 'openssl rand -base64 32' prints them");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            throw Refusal(error.Message);
        }
    }

    private BadSettingsException Refusal(string reason) =>
        new($"{Section}:{nameof(KeyFile)} '{KeyFile}' cannot be used: {reason}.");
}
