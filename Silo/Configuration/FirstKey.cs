using TimeMachine.Api;
using TimeMachine.Grains.Offline;
using TimeMachine.Storage.Files;

namespace TimeMachine.Silo.Configuration;

/// <summary>The API key of a node whose settings have none. Without a key, the node could not distinguish local
/// programs from a public reverse proxy.</summary>
internal static class FirstKey
{
    /// <summary>The file in the data directory. It holds one line, the header <c>Authorization</c> as
    /// <c>curl -H @FILE</c> reads it.</summary>
    public const string FileName = "api-key";

    private const string Header = "Authorization: Bearer ";

    /// <summary>Adds the key to the settings if they have none and do not allow anonymous requests. Generates the key
    /// if the file is missing or empty.</summary>
    /// <returns>The file's path; null if no key was added.</returns>
    /// <exception cref="IOException">The file cannot be read or written, or has other content.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    public static string? AddTo(SiloSettings settings)
    {
        if (settings.Api.HasAccess())
        {
            return null;
        }

        var file = FileOf(settings);
        settings.Api.Keys.Add(ApiKeyOptions.WithAllScopes("first", Read(file) ?? Make(file)));
        return file;
    }

    public static string FileOf(SiloSettings settings) => Path.Combine(settings.Node.DataDirectory, FileName);

    /// <returns>Null if the file is missing or empty.</returns>
    /// <exception cref="IOException">The file cannot be read, or has other content.</exception>
    public static string? Read(string file)
    {
        // After a power loss the file may be empty, or hold zeros.
        var text = DiskNames.FileExists(file) ? File.ReadAllText(file).Trim('\0').Trim() : "";
        if (text.StartsWith(Header, StringComparison.Ordinal) && text.Length > Header.Length)
        {
            return text[Header.Length..];
        }

        if (text.Length > 0 && text != Header.TrimEnd())
        {
            throw new IOException($"'{file}' does not begin with '{Header}'. Correct it, or remove it for a new key.");
        }

        return null;
    }

    private static string Make(string file)
    {
        var key = NewKey.Draw();
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);

        // The rename prevents a partly written key.
        File.WriteAllText(file + ".new", $"{Header}{key}\n");
        HeldFiles.Retry(() => File.Move(file + ".new", file, overwrite: true));
        return key;
    }
}
