using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using TimeMachine.Api;

namespace TimeMachine.Silo.Configuration;

/// <summary>Generates API keys for a node's settings.</summary>
public static class NewKey
{
    private const int KeyBytes = 32;

    /// <summary>Prints a new key and its entry for the settings.</summary>
    public static void Print(TextWriter output)
    {
        var key = Draw();
        output.WriteLine($"key: {key}");
        output.WriteLine("It is shown this once. For TimeMachine:Api:Keys, with name and scopes as wanted:");
        var scopes = string.Join(", ", ApiKeyOptions.AllScopes.Select(static scope => $"\"{scope}\""));
        output.WriteLine($$"""{ "Name": "new", "Sha256": "{{HashOf(key)}}", "Scopes": [{{scopes}}] }""");
    }

    public static string Draw() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(KeyBytes));

    public static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));
}
