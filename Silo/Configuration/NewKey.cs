using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using TimeMachine.Api;

namespace TimeMachine.Silo.Configuration;

/// <summary>The command that generates an API key.</summary>
internal static class NewKey
{
    public const string Usage = "new-key                 makes a key of the REST interface, and the setting for it";

    private const int KeyBytes = 32;

    /// <summary>Returns the exit status; null if the arguments name another command.</summary>
    public static int? Run(IReadOnlyList<string> args, TextWriter output)
    {
        if (args is not ["new-key"])
        {
            return null;
        }

        var key = Draw();
        output.WriteLine($"key: {key}");
        output.WriteLine("It is shown this once. For TimeMachine:Api:Keys, with name and scopes as wanted:");
        var scopes = string.Join(", ", ApiKeyOptions.AllScopes.Select(static scope => $"\"{scope}\""));
        output.WriteLine($$"""{ "Name": "new", "Sha256": "{{HashOf(key)}}", "Scopes": [{{scopes}}] }""");
        return 0;
    }

    public static string Draw() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(KeyBytes));

    public static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));
}
