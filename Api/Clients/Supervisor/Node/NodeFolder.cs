using System.Data.Common;
using System.Security.Cryptography;
using System.Text;

namespace TimeMachine.Local;

/// <summary>The layout and the settings of nodes that keep everything in one directory.</summary>
/// <remarks>A local node, <c>tm dev</c> and the Aspire package share it, so each can open the directory of another.
/// </remarks>
internal static class NodeFolder
{
    public const string Loopback = "127.0.0.1";
    public const string FirstNode = "node1";
    public const string EncryptionKeyFile = "encryption.key";
    private const string SqlFile = "cluster.db";
    private const string PlanFile = "cluster.plan";
    private const int KeyBytes = 32;

    /// <summary>Adds the settings of a silo to those of <see cref="SettingsOf"/>.</summary>
    public static Dictionary<string, string> SiloSettingsOf(string directory, string node = FirstNode)
    {
        var sqlFile = Path.Combine(directory, SqlFile);
        var sql = new DbConnectionStringBuilder { ["Data Source"] = sqlFile };
        var settings = new Dictionary<string, string>(SettingsOf(directory, node), StringComparer.OrdinalIgnoreCase)
        {
            ["Sql:Provider"] = "sqlite",
            ["Sql:ConnectionString"] = sql.ConnectionString,
            ["Listen:SiloAddress"] = Loopback,
        };

        // A local node leaves its plan instead of an SQL database. In any other directory, the database was lost.
        if (File.Exists(Path.Combine(directory, PlanFile)) && !File.Exists(sqlFile))
        {
            settings["Sql:Rebuild"] = "true";
        }

        return settings;
    }

    /// <summary>Returns the settings of one node, without its ports and API keys.</summary>
    /// <remarks>Some repeat a default, because a node may inherit variables that belong to a real cluster.</remarks>
    public static Dictionary<string, string> SettingsOf(string directory, string node = FirstNode)
    {
        return new(StringComparer.OrdinalIgnoreCase)
        {
            ["Listen:Address"] = Loopback,
            ["Encryption:KeyFile"] = Path.Combine(directory, EncryptionKeyFile),
            ["Node:Name"] = node,
            ["Node:DataDirectory"] = Path.Combine(directory, node, "data"),
            ["Node:LogDirectory"] = Path.Combine(directory, node, "raft"),
            ["Node:ExpectedNodes"] = "1",
            ["Node:VNodes"] = "8",
            ["Log:SegmentMib"] = "16",
            ["Log:SegmentsMax"] = "192",
            ["Log:ReserveMib"] = "32",
        };
    }

    /// <summary>Returns the variable for a setting such as <c>Node:Name</c>.</summary>
    public static string VariableOf(string setting) =>
        "TIMEMACHINE_" + setting.Replace(":", "__", StringComparison.Ordinal).ToUpperInvariant();

    /// <summary>Gives a new directory its encryption key. A used one keeps its key, because the credentials of its
    /// routes are encrypted with it.</summary>
    /// <param name="directory">It must exist.</param>
    /// <param name="key">The 32 bytes of the key; null for random ones.</param>
    public static void EnsureEncryptionKey(string directory, byte[]? key = null) => EnsureFile(
        Path.Combine(directory, EncryptionKeyFile),
        Convert.ToBase64String(key ?? RandomNumberGenerator.GetBytes(KeyBytes)));

    /// <summary>Writes a private file, unless it exists.</summary>
    public static void EnsureFile(string path, string text)
    {
        // File.Exists would also return false after an error of the disk.
        var folder = new DirectoryInfo(Path.GetDirectoryName(path)!);
        if (folder.GetFiles(Path.GetFileName(path)).Length == 0)
        {
            WriteFile(path, text);
        }
    }

    public static void WriteFile(string path, string text)
    {
        using var file = new PrivateFile(path);
        file.Stream.Write(Encoding.UTF8.GetBytes(text));
        file.Commit();
    }
}
