using System.Security.Cryptography;
using System.Text;

namespace TimeMachine.Local;

/// <summary>The application's settings with which a local node has last run. A node that <c>tm</c> starts needs them,
/// or it could remove finished jobs too soon. They are stored twice, so the loss of one file costs nothing.</summary>
/// <remarks>Each method may throw <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.</remarks>
internal sealed class SavedSettings(LocalDirectory directory)
{
    /// <summary>A directory of version 0.4 has only this file, which has no checksum.</summary>
    private string PlainFile => Path.Combine(directory.FullPath, "settings");

    private string CheckedFile => PlainFile + ".copy";

    public Dictionary<string, string> Read()
    {
        var text = LocalDirectory.ReadText(CheckedFile)?.Split('\n', 2) is [var sum, var rest] && sum == SumOf(rest)
            ? rest
            : LocalDirectory.ReadText(PlainFile) ?? "";
        var settings = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Split('=') is not [var name, var value] || LocalSettings.IsFixed(Uri.UnescapeDataString(name)))
            {
                throw new IOException(
                    $"'{PlainFile}' is damaged. Start the application, which writes it again. Or delete the file to "
                    + "use the default settings.");
            }

            settings[Uri.UnescapeDataString(name)] = Uri.UnescapeDataString(value);
        }

        return settings;
    }

    public void Write(IReadOnlyDictionary<string, string> settings)
    {
        // A node that tm starts needs none of the left-out settings.
        var lines = settings
            .Where(static one => !one.Key.StartsWith("Backup:", StringComparison.OrdinalIgnoreCase))
            .Where(static one => !one.Key.Equals("Node:AllowUnsafeDisk", StringComparison.OrdinalIgnoreCase))
            .Select(static one => $"{Uri.EscapeDataString(one.Key)}={Uri.EscapeDataString(one.Value)}");
        var text = string.Join('\n', lines);
        NodeFolder.WriteFile(CheckedFile, $"{SumOf(text)}\n{text}");
        NodeFolder.WriteFile(PlainFile, text);
    }

    private static string SumOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
