using System.Buffers.Text;
using System.Security.Cryptography;
using TimeMachine.Storage.Files;

namespace TimeMachine.Local;

/// <summary>The API key and the encryption key of a local node. No job is stored with either of them, so the loss of a
/// key does not keep the node from starting.</summary>
/// <remarks>Each method may throw <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.</remarks>
internal sealed class KeyFiles(LocalDirectory directory)
{
    private const string Header = "Authorization: Bearer ";
    private const int KeyBytes = 32;
    private const int ApiKeyCharactersMin = 16;

    private string EncryptionFile => Path.Combine(directory.FullPath, NodeFolder.EncryptionKeyFile);

    /// <summary>Returns null if the file is missing or damaged.</summary>
    public string? ReadApiKey()
    {
        var text = LocalDirectory.ReadText(directory.KeyFile)?.Trim() ?? "";
        var key = text.StartsWith(Header, StringComparison.Ordinal) ? text[Header.Length..] : text;
        return key.Length >= ApiKeyCharactersMin && key.All(static character => character is > ' ' and <= '~')
            ? key
            : null;
    }

    /// <summary>Writes the keys that are missing or damaged. It needs the directory's lock.</summary>
    /// <param name="warn">Gets a message for each key that a used directory has lost.</param>
    /// <returns>The API key.</returns>
    public string Prepare(Action<string> warn)
    {
        PrepareEncryptionKey(warn);
        if (ReadApiKey() is { } key)
        {
            return key;
        }

        if (File.Exists(directory.KeyFile))
        {
            warn($"'{directory.KeyFile}' was damaged. A new API key was generated.");
        }

        key = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(KeyBytes));
        NodeFolder.WriteFile(directory.KeyFile, $"{Header}{key}\n");
        return key;
    }

    private static bool IsEncryptionKey(string line) =>
        Convert.TryFromBase64String(line, new byte[KeyBytes], out var byteCount) && byteCount == KeyBytes;

    private void PrepareEncryptionKey(Action<string> warn)
    {
        // A link whose target is missing fails here. Its key may be in a secret that is not mounted yet.
        var isLink = new FileInfo(EncryptionFile).LinkTarget is not null;
        var text = isLink ? File.ReadAllText(EncryptionFile) : LocalDirectory.ReadText(EncryptionFile);
        var lines = text?.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];
        var intact = Array.FindAll(lines, IsEncryptionKey);
        if (intact.Length > 0 && intact.Length == lines.Length)
        {
            return;
        }

        if (isLink)
        {
            throw new IOException($"'{EncryptionFile}' links to a file that is empty or damaged. Restore it.");
        }

        var loss = "was missing";
        if (text is not null)
        {
            var aside = $"{EncryptionFile}.{Path.GetRandomFileName()}.damaged";
            HeldFiles.Retry(() => File.Copy(EncryptionFile, aside));
            loss = $"was damaged, and is kept as '{Path.GetFileName(aside)}'";
        }

        var keys = intact.DefaultIfEmpty(Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyBytes)));
        NodeFolder.WriteFile(EncryptionFile, string.Join('\n', keys));
        if (directory.IsUsed)
        {
            warn($"'{EncryptionFile}' {loss}. It has been written again, and no job is lost. If webhook routes have "
                + "credentials, add your saved key to the file as its first line, and restart the application.");
        }
    }
}
