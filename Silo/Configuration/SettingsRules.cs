using System.Data.Common;
using System.Net;
using Microsoft.Data.Sqlite;
using Npgsql;
using TimeMachine.Api;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Configuration;

/// <summary>Checks the rules that involve more than one setting.</summary>
internal static class SettingsRules
{
    public static IEnumerable<string> ProblemsOf(SiloSettings settings) =>
    [
        .. RestProblems(settings),
        .. settings.Use == NodeUse.Cluster ? SiloProblems(settings).Concat(PortProblems(settings.Listen)) : [],
        .. settings.Tls.FindProblems(),
        .. KeyProblems(settings.Api),
        .. DirectoryProblems(settings.Node),
        .. BackupProblems(settings.NodeOptions.Backup, settings.Node),
        .. settings.Use == NodeUse.Cluster ? SqlProblems(settings.Sql, settings.Node) : [],
    ];

    private static IEnumerable<string> RestProblems(SiloSettings settings)
    {
        const string Key = ListenSettings.Section + ":" + nameof(ListenSettings.Address);
        var (value, address) = (settings.Listen.Address, OwnAddress.Parse(settings.Listen.Address));
        if (address is null && !OwnAddress.IsName(value))
        {
            return [$"{Key} '{value}' is refused. Allowed: an IP address, {OwnAddress.Names}."];
        }

        // Any address is safe: a node whose settings have no key makes one.
        return settings.Api.FindProblem(addresses: []) is { } problem ? [problem] : [];
    }

    private static IEnumerable<string> SiloProblems(SiloSettings settings)
    {
        const string Key = ListenSettings.Section + ":" + nameof(ListenSettings.SiloAddress);
        var (value, address) = (settings.Listen.SiloAddress, OwnAddress.Parse(settings.Listen.SiloAddress));
        if (address is null ? !OwnAddress.IsName(value) : IsAny(address))
        {
            return
            [
                $"{Key} '{value}' is refused. Allowed: the IP address that other nodes connect to, {OwnAddress.Names}.",
            ];
        }

        return IPAddress.IsLoopback(address ?? IPAddress.Any) || settings.Tls.HasFiles() || settings.Tls.AllowPlain
            ? []
            :
            [
                $"{Key} is {value}, off loopback: that needs the three files of {TlsSettings.Section}, or "
                    + $"{TlsSettings.Section}:{nameof(TlsSettings.AllowPlain)}=true where nobody else can reach it.",
            ];
    }

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static IEnumerable<string> PortProblems(ListenSettings listen)
    {
        int[] ports = [listen.SiloPort, listen.LinkPort, listen.GatewayPort, listen.RestPort];
        return ports.Distinct().Count() == ports.Length
            ? []
            : [$"{ListenSettings.Section}: SiloPort, LinkPort, GatewayPort and RestPort must be different ports."];
    }

    private static IEnumerable<string> KeyProblems(ApiOptions api) =>
        from key in api.Keys.Index()
        where api.Keys.Take(key.Index).Any(other => other.Name == key.Item.Name)
        select $"{ApiOptions.Section}:{nameof(ApiOptions.Keys)}:{key.Index}:Name '{key.Item.Name}' is there twice.";

    // The log deletes and moves files in its directory, so nothing else may be stored there.
    private static IEnumerable<string> DirectoryProblems(NodeSettings node)
    {
        if (node.DataDirectory.Length == 0 || node.LogDirectory.Length == 0)
        {
            yield break;
        }

        var data = WithSlash(node.DataDirectory);
        var log = WithSlash(node.LogDirectory);
        if (data.StartsWith(log, StringComparison.Ordinal) || log.StartsWith(data, StringComparison.Ordinal))
        {
            yield return "TimeMachine:Node: DataDirectory and LogDirectory must not be the same or one in the other.";
        }
    }

    private static IEnumerable<string> BackupProblems(BackupSettings backup, NodeSettings node)
    {
        const string Key = BackupSettings.Section + ":" + nameof(BackupSettings.Directory);
        if (backup.Directory.Length == 0)
        {
            return [];
        }

        if (string.IsNullOrWhiteSpace(backup.Directory) || backup.Directory.Contains('\0', StringComparison.Ordinal))
        {
            return [$"{Key} is refused. Allowed: the path of a directory."];
        }

        string[] own = [node.DataDirectory, node.LogDirectory];
        return from directory in own
               where directory.Length > 0
               where WithSlash(backup.Directory).StartsWith(WithSlash(directory), StringComparison.Ordinal)
               select $"{Key} must not be inside the node's directory '{directory}', because the backups would be "
                   + "lost with it. Name a directory on another disk.";
    }

    private static string WithSlash(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)) + Path.DirectorySeparatorChar;

    private static IEnumerable<string> SqlProblems(SqlSettings sql, NodeSettings node)
    {
        const string Key = SqlSettings.Section + ":" + nameof(SqlSettings.ConnectionString);
        if (sql.Provider is not (SqlSettings.Sqlite or SqlSettings.PostgreSql))
        {
            return [];
        }

        if (sql.Provider == SqlSettings.PostgreSql && string.IsNullOrWhiteSpace(sql.ConnectionString))
        {
            return [$"{Key} is empty: {SqlSettings.PostgreSql} needs one."];
        }

        try
        {
            DbConnectionStringBuilder read = sql.Provider == SqlSettings.PostgreSql
                ? new NpgsqlConnectionStringBuilder(sql.ConnectionString)
                : new SqliteConnectionStringBuilder(sql.ConnectionString);
            return read is SqliteConnectionStringBuilder file ? FileProblems(file.DataSource, node) : [];
        }
        catch (Exception found) when (found is ArgumentException or FormatException or KeyNotFoundException)
        {
            // The exception's message may quote the connection string, including a password.
            return [$"{Key} is refused. Allowed: a connection string for {sql.Provider}."];
        }

        static IEnumerable<string> FileProblems(string path, NodeSettings node) =>
            path is "" or ":memory:" || path.StartsWith("file:", StringComparison.OrdinalIgnoreCase)
                ? [$"{Key} is refused. Allowed for {SqlSettings.Sqlite}: Data Source=FILE."]
                : node.LogDirectory.Length > 0
                    && WithSlash(path).StartsWith(WithSlash(node.LogDirectory), StringComparison.Ordinal)
                    ? [$"{Key} is refused: the file may not be in the node's LogDirectory, where only the log lives."]
                    : [];
    }
}
